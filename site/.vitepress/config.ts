import { defineConfig } from 'vitepress';
import { addressesOf } from '../addresses.js';
import { sidebar } from '../contents.js';
import { OUTPUT, project, STAGE } from '../manual.js';
import { markdown } from '../markdown.js';

const { site, base, repository } = addressesOf(process.env);

export default defineConfig({
  title: project.name,
  description: project.description,
  base,
  srcDir: STAGE,
  outDir: OUTPUT,
  cacheDir: 'dist/cache',
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  ...(site && { sitemap: { hostname: site } }),
  metaChunk: true,
  // check.ts looks at the built HTML instead, and also knows anchors.
  ignoreDeadLinks: true,
  markdown,
  // The search index is one chunk, which is loaded at the first search.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'All topics', link: '/docs/' },
      { text: project.version, link: '/CHANGELOG' },
      ...(repository ? [{ text: 'Source', link: repository }] : []),
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          searchOptions: { combineWith: 'AND', boostDocument: (id: string) => (id.includes('/guides/') ? 2 : 1) },
        },
      },
    },
  },
});
