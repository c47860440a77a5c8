import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMarkdownRenderer } from 'vitepress';
import { createSSRApp } from 'vue';
import { renderToString } from 'vue/server-renderer';
import { addressesOf } from './addresses.js';
import { problemsOf } from './check.js';
import { read, relink, withInstallAddress } from './manual.js';
import { markdown } from './markdown.js';

await test('the check finds broken links, broken anchors and third parties', () => {
  const files: Record<string, string> = {
    'index.html': '<a href="a/#here"></a><a href="/manual/"></a><a href="https://example.org/"></a>',
    'a/index.html':
      '<a id="here" href="b.html"></a><a href="../#here"></a><a href="/a/"></a><img src="//example.org/x">',
  };
  assert.deepEqual(
    problemsOf(Object.keys(files), (path) => files[path] ?? '', 'https://example.com/manual/'),
    [
      'a/index.html: b.html does not exist',
      'a/index.html: ../#here has no such anchor',
      'a/index.html: /a/ leads out of the site',
      'a/index.html: //example.org/x is loaded from outside the site',
    ],
  );
});

await test('a link to a source file leads to the repository, if there is one', () => {
  const text = '[`lib`](../lib) [home](../README.md#limits) `[a](b)`';
  const env = { GITHUB_SERVER_URL: 'https://example.com', GITHUB_REPOSITORY: 'a/b', GITHUB_SHA: 'c' };
  assert.equal(relink('docs/x.md', text, addressesOf({})), '`lib` [home](../index.md#limits) `[a](b)`');
  assert.ok(relink('docs/x.md', text, addressesOf(env)).startsWith('[`lib`](https://example.com/a/b/tree/c/lib) '));
  assert.throws(() => relink('docs/x.md', '[a](gone.ts)', addressesOf({})), /docs\/gone.ts, which does not exist/);
});

await test('install commands can be pasted, if there is a repository', () => {
  const addresses = addressesOf({ GITHUB_SERVER_URL: 'https://example.com', GITHUB_REPOSITORY: 'a/b' });
  const text = withInstallAddress(read('docs/guides/install.md'), addresses);
  assert.ok(text.includes('curl -fsSL https://example.com/a/b/releases/latest/'));
  assert.doesNotMatch(text, /`URL`|git\+URL/);
});

await test('SITE_URL may be empty or have a path', () => {
  assert.equal(addressesOf({ SITE_URL: '' }).base, '/');
  assert.equal(addressesOf({ SITE_URL: 'https://example.com/manual' }).base, '/manual/');
  assert.throws(() => addressesOf({ SITE_URL: 'example.com' }), /SITE_URL/);
});

await test("templates and placeholders stay text, and anchors are GitHub's", async () => {
  const md = await createMarkdownRenderer(import.meta.dirname, markdown);
  const render = (text: string) => renderToString(createSSRApp({ template: md.render(text) }));
  assert.equal(
    await render('{{.Node.ID}} `{{.Task}}` <NAME> a:x:b {id}'),
    '<p>{{.Node.ID}} <code>{{.Task}}</code> &lt;NAME&gt; a:x:b {id}</p>',
  );
  assert.match(await render('<NAME> comes first'), /&lt;NAME&gt;.* comes first/);
  assert.match(await render("## 0.15.0: a node's `x_y`"), /id="0150-a-nodes-x_y"/);
});
