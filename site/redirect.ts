import { sitePath } from './manual.js';

export const htmlPath = (page: string): string => sitePath(page).replace(/\.md$/, '.html');

/**
 * Returns the HTML for the old address of a page, since GitHub Pages cannot answer with a redirect. Only a script can
 * pass on the visitor's anchor. `link`: relative, as the stub has it.
 */
export function redirectPage(link: string): string {
  const href = encodeURI(link.replace(/^[^#]*/, htmlPath));
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Moved</title>
<script>location.replace(location.hash ? "${href.replace(/#.*/, '')}" + location.hash : "${href}")</script>
<noscript><meta http-equiv="refresh" content="0; url=${href}"></noscript>
<a href="${href}">This page has moved.</a>
</html>
`;
}
