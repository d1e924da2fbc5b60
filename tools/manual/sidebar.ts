// The site's sidebar, in the form that VitePress takes.
import { guidesIndex, maintainersIndex, referenceIndex, sectionsOfIndex } from "./index-page.ts";
import { sitePathOf } from "./stage-pages.ts";

export interface SidebarItem {
  readonly text: string;
  readonly link?: string;
  readonly collapsed?: boolean;
  readonly items?: readonly SidebarItem[];
}

const linkTo = (page: string): string => `/${sitePathOf(page)}`;

function groupsOf(indexPage: string): SidebarItem[] {
  return sectionsOfIndex(indexPage).map(({ title, entries }) => ({
    text: title,
    items: entries.map(({ title: text, path }) => ({ text, link: linkTo(path) })),
  }));
}

function collapsedPart(text: string, indexPage: string): SidebarItem {
  return { text, link: linkTo(indexPage), collapsed: true, items: groupsOf(indexPage) };
}

/** The guides are always visible. Each other part opens when the reader visits one of its pages. */
export function sidebar(): SidebarItem[] {
  return [
    ...groupsOf(guidesIndex),
    collapsedPart("Reference", referenceIndex),
    collapsedPart("For maintainers", maintainersIndex),
  ];
}
