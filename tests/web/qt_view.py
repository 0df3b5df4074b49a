"""Shows an empty Qt WebEngine view until it is killed. engines.mjs drives it over the DevTools protocol.

usage: qt_view.py PyQt5|PyQt6 WIDTH HEIGHT
"""

import importlib
import sys

binding: str = sys.argv[1]
engine = importlib.import_module(f"{binding}.QtWebEngineWidgets")
application = importlib.import_module(f"{binding}.QtWidgets").QApplication(["holdfast-test"])
view = engine.QWebEngineView()
view.resize(int(sys.argv[2]), int(sys.argv[3]))
view.load(importlib.import_module(f"{binding}.QtCore").QUrl("about:blank"))
view.show()
application.exec()
