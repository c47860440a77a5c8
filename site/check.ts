import { Parser } from 'htmlparser2';

interface Reference {
  link: string;
  /** Whether the browser fetches it without a click. */
  loaded: boolean;
}

/** Resolves relative links if the site has no address. */
const NOWHERE = 'https://site.invalid/';

/**
 * Returns the broken links and anchors of a built site, and what its HTML loads from elsewhere. Links to other sites
 * are not followed.
 */
export function problemsOf(files: readonly string[], read: (path: string) => string, site = NOWHERE): string[] {
  const pages = new Map(files.filter((path) => path.endsWith('.html')).map((path) => [path, parse(read(path))]));
  const problemOf = (page: string, { link, loaded }: Reference): string | undefined => {
    const url = new URL(link, site + page);
    if (url.protocol === 'data:') return undefined;
    if (!url.href.startsWith(site)) {
      if (loaded) return 'is loaded from outside the site';
      return URL.canParse(link) ? undefined : 'leads out of the site';
    }
    const path = decodeURIComponent(url.pathname.replace(/\/$/, '/index.html').slice(new URL(site).pathname.length));
    if (!files.includes(path)) return 'does not exist';
    const anchor = decodeURIComponent(url.hash.slice(1));
    return anchor && !pages.get(path)?.ids.has(anchor) ? 'has no such anchor' : undefined;
  };
  return [...pages].flatMap(([page, { references }]) =>
    references.flatMap((reference) => {
      const problem = problemOf(page, reference);
      return problem ? [`${page}: ${reference.link} ${problem}`] : [];
    }),
  );
}

function parse(html: string): { ids: Set<string>; references: Reference[] } {
  const ids = new Set<string>();
  const references: Reference[] = [];
  new Parser({
    onopentag(tag, { id, href, src }) {
      if (id) ids.add(id);
      const link = href ?? src;
      if (link) references.push({ link, loaded: tag !== 'a' });
    },
  }).end(html);
  return { ids, references };
}
