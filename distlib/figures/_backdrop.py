"""Draw the plots of a figure with dials on one set of axes, with the default's data faintly behind their own.

Laying out and drawing the axes takes most of a plot's time, so this is also several times faster.
"""

from __future__ import annotations

import io
import math
from typing import Any

from matplotlib.backends.backend_svg import RendererSVG
from matplotlib.container import BarContainer

from distlib.figures._marks import labels_and_handles
from distlib.figures.plot import WIDTH, Plot, checksums, converted, in_style
from distlib.figures.svg import Drawing, text_width

LEGEND_ROW_PIXELS, LEGEND_HANDLE_PIXELS = 21, 60


class Backdrop:
    """The axes and the legend of the default plot, on which other plots can be drawn."""

    def __init__(self, default: Plot) -> None:
        axes = default.axes
        _move_legend_below(axes)
        whole = default.drawing  # This lays the axes out, with room for any annotations.
        self.size, self.position = (whole.width, whole.height), axes.get_position()
        self.scales = _scales(axes)
        self.faint = self._drawn([artist for artist in _data(axes) if artist not in (*axes.texts, *axes.images)])
        self.bars = self._drawn([bar for bars in axes.containers if isinstance(bars, BarContainer) for bar in bars])
        data = _data(axes)
        for artist in data:
            artist.set_visible(False)
        self.empty = self._drawn([axes.figure])
        for artist in data:
            artist.set_visible(True)

    def behind(self, plot: Plot) -> Drawing:
        """Return a plot's drawing on the shared axes, or on its own if its scales or its legend differ."""
        _move_legend_below(plot.axes)
        plot.axes.set_position(self.position)
        plot.axes.set_in_layout(True)  # Setting a position takes the axes out of the layout.
        if _scales(plot.axes) != self.scales:
            return plot.drawing
        data = [element for element in self._drawn(_data(plot.axes)) if element not in self.empty]
        moved = [element for element in self.faint if element not in (*data, *self.empty)]
        faint = [f'<g class="ds-default">{element}</g>' for element in moved]
        # A taller bar covers the default's faint bar, so we repeat that bar's outline in front.
        outlines = [f'<g class="ds-outline">{element}</g>' for element in moved if element in self.bars]
        front = *outlines, *labels_and_handles(plot.axes)
        # The axes are joined into one element, so that they take one index in each of the page's frames.
        return Drawing(*self.size, ("".join(self.empty), *faint, *data, *front, checksums(plot.axes)), "Plot")

    def _drawn(self, artists: list[Any]) -> tuple[str, ...]:
        """Return the SVG elements of some artists."""
        text = io.StringIO()
        with in_style():
            renderer: Any = RendererSVG(*self.size, text, metadata={"Date": None})  # type: ignore[no-untyped-call]
            for artist in sorted(artists, key=lambda artist: artist.get_zorder()):
                artist.draw(renderer)
            renderer.finalize()
        return converted(text.getvalue()).elements


def _data(axes: Any) -> list[Any]:
    """Return everything that was plotted or written on the axes."""
    added = (*axes.images, *axes.collections, *axes.patches, *axes.lines, *axes.texts, *axes.artists)
    return [artist for artist in added if artist.get_visible()]


def _scales(axes: Any) -> object:
    """Return a value that is equal for two plots if they can share their axes and their legend."""
    canvas = axes.figure
    if len(canvas.axes) > 1 or axes.child_axes:
        return axes
    legends = filter(None, (axes.get_legend(), *canvas.legends))
    words = sorted(text.get_text() for legend in legends for text in legend.get_texts())
    scales = [
        (axis.get_scale(), *axis.get_view_interval(), axis.get_label_text(), *ticks)
        for axis in (axes.xaxis, axes.yaxis)
        for ticks in [axis.get_major_formatter().format_ticks(axis.get_majorticklocs())]
    ]
    return scales, words, axes.get_title("left"), canvas.bbox.bounds


def _move_legend_below(axes: Any) -> None:
    """Move a legend that has no set place below the axes, where no curve can run into it."""
    legend, canvas = axes.get_legend(), axes.figure
    if not legend or legend._loc != legend.codes["best"]:
        return
    labels = [text.get_text() for text in legend.get_texts()]
    columns = max(1, int(WIDTH // (max(map(text_width, labels)) + LEGEND_HANDLE_PIXELS)))
    # The legend's own copy of a series with error bars has lost its marker.
    plotted = {label: handle for handle, label in zip(*axes.get_legend_handles_labels(), strict=True)}
    handles = [plotted.get(label, copy) for label, copy in zip(labels, legend.legend_handles, strict=True)]
    # Matplotlib fills a legend column by column, but people read it row by row.
    order = sorted(range(len(labels)), key=lambda index: index % columns)
    handles, labels = [handles[index] for index in order], [labels[index] for index in order]
    legend.remove()
    with in_style():
        options = {"ncols": columns, "columnspacing": 1, "borderpad": 0, "borderaxespad": 0, "frameon": False}
        canvas.legend(handles, labels, title=legend.get_title().get_text(), loc="outside lower center", **options)
    canvas.set_figheight(canvas.get_figheight() + math.ceil(len(labels) / columns) * LEGEND_ROW_PIXELS / canvas.dpi)
