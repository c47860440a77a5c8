import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInThisContext } from 'node:vm';
import { linked } from './bundle-link.js';

test('a chunk imports and exports under other names, and loads dynamic imports only when asked', async () => {
  const module = `import {\n  a,\n  b as c\n} from "./first.js";\nimport "./second.js";
var sum = a + c;
var later = () => import("./third.js");
export {\n  later,\n  sum as default\n};`;
  const loaded: string[] = [];
  const load = (path: string): object => {
    loaded.push(path);
    return { __esModule: true, a: 1, b: 2, default: path };
  };
  type Exports = { default: number; later(): Promise<{ default: string }> };
  const exports = (runInThisContext(await linked('x.js', module)) as (...args: unknown[]) => Exports)(load, load, '/');
  assert.equal(exports.default, 3);
  assert.deepEqual(loaded, ['./first.js', './second.js']);
  assert.equal((await exports.later()).default, './third.js');
});

test('a module that would behave differently as a function is refused', async () => {
  await assert.rejects(linked('x.js', 'var n = 0;\nvar count = () => n++;\nexport { count, n };'), /constant/);
  await assert.rejects(linked('x.js', 'var n;\nn = 1;\nexport { n };'), /constant/);
  await assert.rejects(linked('x.js', 'await 1;'), /Top-level await/);
  await assert.rejects(linked('x.js', 'console.log(import.meta.url);'), /import\.meta/);
});
