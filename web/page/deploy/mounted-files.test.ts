import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { createPickedFolder, type LocalFolder } from './folder.js';
import { readMountedFiles } from './mounted-files.js';

const LARGE = 'x'.repeat(limits.page_upload_bytes_max + 1);

const pick = (name: string, files: Record<string, string>): LocalFolder =>
  createPickedFolder(
    Object.entries(files).map(([path, text]) =>
      Object.assign(new File([text], path), { webkitRelativePath: `${name}/${path}` }),
    ),
  );
const listPaths = (files: readonly { path: string }[]): string[] => files.map(({ path }) => path);
const mount = (path: string, isWritable = false) => ({ path, isWritable });

const SHOP = pick('shop', {
  '.swarmignore': 'cache/',
  'html/a/b': 'b',
  'html/cache/large': LARGE,
  'data/app.db': `SQLite format 3\0${LARGE}`,
  'data/app.db-wal': LARGE,
  'data/pg/PG_VERSION': '18',
  'data/pg/base': LARGE,
  unmounted: LARGE,
});

test('mounted files: databases and ignored files do not count against the limits', async () => {
  const read = await readMountedFiles({ folders: [SHOP], checkout: SHOP }, [
    mount('html'),
    mount('data', true),
    mount('none'),
  ]);
  assert.deepEqual([read.error, listPaths(read.files)], ['', ['html/a/b']]);
  assert.deepEqual(listPaths(read.hiddenFiles), ['.swarmignore', 'data/app.db', 'data/pg/PG_VERSION']);
  assert.deepEqual(read.folderPaths, ['html', 'html/a', 'data', 'data/pg']);
});

test('mounted files: a mount that is too large is named, and no part of it is kept', async () => {
  const read = await readMountedFiles({ folders: [SHOP], checkout: SHOP }, [mount('html'), mount('data')]);
  assert.match(read.error, /^the mount data is too large: .* at most 4\sMiB/);
  assert.deepEqual([read.files, read.folderPaths], [[], []]);
});

test('mounted files: a folder without a Compose file stands for the mount of its name', async () => {
  const read = await readMountedFiles({ folders: [pick('html', { 'a/b': 'b' })] }, [mount('.'), mount('site/html')]);
  assert.deepEqual([listPaths(read.files), read.folderPaths], [['site/html/a/b'], ['site/html', 'site/html/a']]);
});
