import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { gzipSync } from 'node:zlib';
import { STATIC_FOLDER } from '../web/server/static-folder.js';

const FIRST_VIEW_BYTES_MAX = 100_000;

const built = (name: string): string => readFileSync(join(STATIC_FOLDER, name), 'utf8');
const namesIn = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name = '']) => name);

test('page: the first view has less than 100 kB of compressed script, and its HTML names all of it', () => {
  const scripts = namesIn(built('index.html'), /"\/static\/([^"]+\.js)"/g);
  const imported = scripts.flatMap((name) => namesIn(built(name), /(?:from|import)"\.\/([^"]+)"/g));
  assert.ok(imported.length > 0);
  for (const name of imported) assert.ok(scripts.includes(name), `a browser would find ${name} late`);
  const bytes = scripts.reduce((sum, name) => sum + gzipSync(built(name)).length, 0);
  assert.ok(bytes < FIRST_VIEW_BYTES_MAX, `${bytes} bytes`);
});

test('page: it contains no code of the server, of protobuf or of Node.js', () => {
  const inputs = JSON.parse(readFileSync(join(import.meta.dirname, '../page-inputs.json'), 'utf8')) as string[];
  assert.ok(inputs.includes('web/page/main.tsx'));
  // esbuild refuses an import from "node:", unless it is told to leave it out. Then the input has such a name.
  const isAllowed = (path: string): boolean =>
    /^(web\/(page|protocol)|lib)\/|(^|\/)node_modules\//.test(path) && !/protobuf|grpc|node:|\(disabled\)/.test(path);
  assert.deepEqual(
    inputs.filter((path) => !isAllowed(path)),
    [],
  );
});
