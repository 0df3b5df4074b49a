// The console's menu, whose pages are in collapsible groups.

/** The link to a page. If its group is collapsed, `activate` is called with the group's button first. */
export async function menuLink(page, name, activate = (button) => button.click()) {
  const has = page.getByRole("link", { name, exact: true, includeHidden: true });
  const link = page.locator(".ad-nav").locator(has);
  await link.waitFor({ state: "attached" });
  if (!(await link.isVisible())) await activate(page.locator(".ad-nav-group", { has }).getByRole("button"));
  return link;
}

export const openFromMenu = async (page, name) => (await menuLink(page, name)).click();
