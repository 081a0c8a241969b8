"""A small built page, from which the tests make slides and a printable book."""

PAGE = """<html><body><article class="bd-article"><section><h1>Locks<a class="headerlink" href="#l">#</a></h1>
<p>Who has it?</p><section><h2>Two ask</h2><p>First.</p><p>Watch this.</p>
<div class="cell">one</div><div class="cell">two</div><div class="cell">three</div>
<p>So be it.</p></section><section><h2>Exercises</h2><p>How many?</p></section></section>
<p><a href="../b.html#l">there</a> <img src="../c.png"> <a href="https://example.org">far</a></p>
</article></body></html>"""
