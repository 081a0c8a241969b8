"""The units of time that users may write."""

from typing import Final

_YEAR_SECONDS: Final = 365.25 * 86400
SECONDS: Final = {
    name: seconds
    for names, seconds in (
        ("ns nsec nanos nanosecond nanoseconds", 1e-9),
        ("us μs usec usecs μsec micros microsecond microseconds", 1e-6),
        ("ms msec msecs millis millisecond milliseconds 毫秒", 1e-3),
        ("s sec secs second seconds sekunden secondes segundos 秒", 1.0),
        ("m min mins minute minutes minuten minutos 分钟 分", 60.0),
        ("h hr hrs hour hours std stunden heures horas 小时", 3600.0),
        ("d day days tage jours días dias 天", 86400.0),
        ("w wk week weeks", 7 * 86400.0),
        ("mo month months", _YEAR_SECONDS / 12),
        ("y yr year years", _YEAR_SECONDS),
    )
    for name in names.split()
}
"""The length of each unit of time."""
