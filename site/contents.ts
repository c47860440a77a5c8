import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import type { Addresses } from './addresses.js';
import { isPage, project, published, read, sitePath } from './manual.js';

interface Page {
  title: string;
  path: string;
  purpose?: string | undefined;
  children: Page[];
}

interface Section {
  title: string;
  pages: Page[];
}

const INDEX = 'docs/README.md';
/** A heading, or a row in bold. */
const SECTION = /^(?:## (.+)|\| \*\*(.+?)\*\*)/;
const LINK = /\[([^\]]+)\]\(([^)#]+)[^)]*\)/g;

const titleOf = (path: string): string => /^# (.+)/m.exec(read(path))?.[1]?.replaceAll('`', '') ?? path;
const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns the sections of the manual's index, with each page where it is first linked. */
function sections(): Section[] {
  const found: Section[] = [{ title: 'Start', pages: [{ title: 'Overview', path: 'README.md', children: [] }] }];
  const unlisted = new Set(published.filter(isPage));
  for (const line of read(INDEX).split('\n')) {
    const [, heading, boldRow] = SECTION.exec(line) ?? [];
    const section = heading ?? boldRow;
    if (section) found.push({ title: section, pages: [] });
    for (const [, text = '', link = ''] of line.matchAll(LINK)) {
      const path = posix.join(posix.dirname(INDEX), link);
      if (!unlisted.delete(path)) continue;
      // A text in lower case is part of a sentence, and says too little on its own.
      const title = text === capitalized(text) ? text : titleOf(path);
      found.at(-1)?.pages.push({ title, path, purpose: line.split('|')[1]?.trim(), children: childrenOf(path) });
    }
  }
  return found.filter(({ pages }) => pages.length > 0);
}

/** A folder's README stands for the pages beside it. */
function childrenOf(parent: string): Page[] {
  if (!parent.endsWith('/README.md')) return [];
  return published
    .filter((path) => isPage(path) && path !== parent && posix.dirname(path) === posix.dirname(parent))
    .map((path) => ({ title: titleOf(path), path, children: [] }));
}

export function sidebar(): DefaultTheme.SidebarItem[] {
  const item = ({ title, path, children }: Page): DefaultTheme.SidebarItem => ({
    text: title,
    link: `/${sitePath(path)}`.replace(/\/index\.md$/, '/'),
    ...(children.length > 0 && { collapsed: true, items: children.map(item) }),
  });
  return sections().map(({ title, pages }, index) => ({ text: title, collapsed: index > 1, items: pages.map(item) }));
}

/** Returns llms.txt: the index for language models, with links to the Markdown of each page. */
export function llmsText({ site, base }: Addresses): string {
  const rows = ({ title, path, purpose, children }: Page): string[] => [
    `- [${title}](${site ?? base}${sitePath(path)})${purpose ? `: ${purpose}` : ''}`,
    ...children.flatMap(rows),
  ];
  const lists = sections().flatMap(({ title, pages }) => [`## ${title}`, pages.flatMap(rows).join('\n')]);
  return `${[`# ${project.name}`, `> ${project.description}`, ...lists].join('\n\n')}\n`;
}
