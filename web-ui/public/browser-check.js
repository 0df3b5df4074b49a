// Replaces the client with a notice in browsers that are too old for it. ES5 only: it must run in Internet Explorer too.
// It is a separate file because the CSP forbids inline scripts.
(function () {
  // Each test is for a feature that came with the oldest supported version of one browser: Chromium 87, Firefox 91, Safari 15.4.
  var supported =
    window.CSS &&
    CSS.supports &&
    CSS.supports("inset", "0") &&
    window.Intl &&
    Intl.DateTimeFormat.prototype.formatRange &&
    CSS.supports("selector(:focus-visible)");
  if (supported) return;

  var english = {
    lang: "en",
    title: "This browser is too old for Holdfast",
    lines: [
      "Use Chrome 87, Edge 87, Firefox 91, Safari 15.4 (iOS 15.4) or a later version.",
      "If your browser has a compatibility mode or IE mode, turn it off for this site. If you cannot update the browser, ask your administrator."
    ]
  };
  var chinese = {
    lang: "zh-CN",
    title: "浏览器版本过低，无法使用磐信",
    lines: [
      "请使用 Chrome 87、Edge 87、Firefox 91、Safari 15.4（iOS 15.4）或更高版本。",
      "如果您使用 360、奇安信等双核浏览器，请切换到极速模式。如果无法升级浏览器，请联系管理员。"
    ]
  };

  function append(parent, tag, style, text) {
    var element = parent.appendChild(document.createElement(tag));
    element.style.cssText = style;
    if (text) element.appendChild(document.createTextNode(text));
    return element;
  }

  document.body.removeChild(document.getElementById("root"));
  document.body.style.cssText = "margin: 0; background: #fff; color: #1c2322; font: 16px/1.6 sans-serif";
  var notice = append(document.body, "div", "max-width: 36em; margin: 0 auto; padding: 24px");
  notice.setAttribute("role", "alert");
  var texts = /^zh/i.test(navigator.language || navigator.userLanguage) ? [chinese, english] : [english, chinese];
  for (var i = 0; i < texts.length; i++) {
    var section = append(notice, "div", "margin: 40px 0");
    section.lang = texts[i].lang;
    append(section, "h1", "font-size: 22px; line-height: 1.3", texts[i].title);
    for (var j = 0; j < texts[i].lines.length; j++) append(section, "p", "", texts[i].lines[j]);
  }
})();
