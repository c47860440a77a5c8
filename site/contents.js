import { posix } from 'node:path';
import { isPage, project, published, read, sitePath } from './manual.js';

const INDEX = 'docs/README.md';
/** A heading, or a row in bold. */
const SECTION = /^(?:## (.+)|\| \*\*(.+?)\*\*)/;
const LINK = /\[([^\]]+)\]\(([^)#]+)[^)]*\)/g;

const titleOf = (path) => /^# (.+)/m.exec(read(path))?.[1].replaceAll('`', '') ?? path;
const capitalized = (text) => text[0].toUpperCase() + text.slice(1);

/** Returns the sections of the manual's index, with each page where it is first linked. */
function sections() {
  const found = [{ title: 'Start', pages: [{ title: 'Overview', path: 'README.md', children: [] }] }];
  const unlisted = new Set(published.filter(isPage));
  for (const line of read(INDEX).split('\n')) {
    const section = SECTION.exec(line);
    if (section) found.push({ title: section[1] ?? section[2], pages: [] });
    for (const [, text, link] of line.matchAll(LINK)) {
      const path = posix.join(posix.dirname(INDEX), link);
      if (!unlisted.delete(path)) continue;
      // A text in lower case is part of a sentence, and says too little on its own.
      const title = text === capitalized(text) ? text : titleOf(path);
      found.at(-1).pages.push({ title, path, purpose: line.split('|')[1]?.trim(), children: childrenOf(path) });
    }
  }
  return found.filter(({ pages }) => pages.length > 0);
}

/** A folder's README stands for the pages beside it. */
function childrenOf(parent) {
  if (!parent.endsWith('/README.md')) return [];
  return published
    .filter((path) => isPage(path) && path !== parent && posix.dirname(path) === posix.dirname(parent))
    .map((path) => ({ title: titleOf(path), path, children: [] }));
}

export function sidebar() {
  const item = ({ title, path, children }) => ({
    text: title,
    link: `/${sitePath(path)}`.replace(/\/index\.md$/, '/'),
    ...(children.length > 0 && { collapsed: true, items: children.map(item) }),
  });
  return sections().map(({ title, pages }, index) => ({ text: title, collapsed: index > 1, items: pages.map(item) }));
}

/** Returns llms.txt: the index for language models, with links to the Markdown of each page. */
export function llmsText({ site, base }) {
  const rows = ({ title, path, purpose, children }) => [
    `- [${title}](${site ?? base}${sitePath(path)})${purpose ? `: ${purpose}` : ''}`,
    ...children.flatMap(rows),
  ];
  const lists = sections().flatMap(({ title, pages }) => [`## ${title}`, pages.flatMap(rows).join('\n')]);
  return `${[`# ${project.name}`, `> ${project.description}`, ...lists].join('\n\n')}\n`;
}
