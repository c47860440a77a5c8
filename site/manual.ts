import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Addresses } from './addresses.js';

// VitePress bundles its configuration, and keeps only `import.meta.url` true to each file.
export const ROOT = fileURLToPath(new URL('..', import.meta.url));
export const STAGE = join(ROOT, 'site/dist/pages');
export const OUTPUT = join(ROOT, 'dist/site');

export const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
export const isPage = (path: string): boolean => path.endsWith('.md');
export const project = JSON.parse(read('package.json')) as { name: string; version: string; description: string };

export const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(folder, path)).isFile())
    .sort();

/** The files that the site has. All others are source files. */
export const published = [
  ...readdirSync(ROOT).filter(isPage),
  ...filesIn(join(ROOT, 'docs')).map((path) => `docs/${path}`),
];

/** A forge shows a folder's README, and a web server its index. */
export const sitePath = (path: string): string => path.replace(/(^|\/)README\.md$/, '$1index.md');

/** Code is matched too, so that what looks like a link in it is passed over. */
const CODE_OR_LINK = /\\.|(`+)[^]*?\1|\[((?:\\.|[^[\]\\]|\[[^[\]]*\])*)\]\(([^)\s]+)\)/g;
const EXTERNAL_OR_ANCHOR = /^([a-z]+:|#)/;

/** Returns a page with links that work on the site. Without a repository, a link to a source file becomes text. */
export function relink(page: string, markdown: string, { repository, commit }: Addresses): string {
  return markdown.replace(CODE_OR_LINK, (whole, _ticks, text: string, link: string | undefined) => {
    if (link === undefined || EXTERNAL_OR_ANCHOR.test(link)) return whole;
    const [file = '', anchor = ''] = link.split(/(?=#)/);
    const folder = posix.dirname(page);
    const target = posix.join(folder, file);
    const onSite = [target, posix.join(target, 'README.md')].find((path) => published.includes(path));
    if (onSite) return `[${text}](${posix.relative(folder, sitePath(onSite))}${anchor})`;
    const source = statSync(join(ROOT, target), { throwIfNoEntry: false });
    if (!source) throw new Error(`${page} links to ${target}, which does not exist`);
    if (!repository) return text;
    return `[${text}](${repository}/${source.isDirectory() ? 'tree' : 'blob'}/${commit}/${target}${anchor})`;
  });
}

/** The sources cannot know the repository's address, so their install commands have a placeholder. */
export function withInstallAddress(text: string, { repository }: Addresses): string {
  if (repository === undefined) return text;
  return text
    .replaceAll(/\.\s+`URL`\s+is\s+that\s+of\s+\w+\s+repository:/g, ':')
    .replaceAll(/\bURL(?=\/releases\/)|(?<=git\+)URL\b/g, () => repository);
}
