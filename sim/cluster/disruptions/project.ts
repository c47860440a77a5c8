/** The folder from which the user deploys. A deploy reads it from the real file system. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import zlib from 'node:zlib';
import { must } from '../../../lib/assert.js';
import { FilesetStore, getFilesetKey } from '../../../manager/data/filesets/fileset-store.js';
import { readFileset } from '../../../model/project/fileset.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import { PROJECT_FILE } from './stack.js';

export interface ProjectFolder {
  readonly path: string;
  remove(): void;
}

/** Files are read, compressed and stored on other threads, which a seed cannot replay. The removal turns that on again. */
export function createProjectFolder(): ProjectFolder {
  const path = fs.mkdtempSync(join(tmpdir(), 'swarm-sim-'));
  fs.writeFileSync(join(path, PROJECT_FILE), 'settings');
  const restorers = [
    replace(fs.promises, 'readFile', (file: string) => Promise.resolve(fs.readFileSync(file))),
    replace(zlib, 'createGzip', () => new PassThrough()),
    replace(zlib, 'createGunzip', () => new PassThrough()),
    ...Object.entries(createMemoryStore()).map(([name, method]) => replace(FilesetStore.prototype, name, method)),
  ];
  const remove = (): void => {
    for (const restore of restorers) restore();
    fs.rmSync(path, { recursive: true });
  };
  return { path, remove };
}

/** All managers share it. */
function createMemoryStore(): Partial<FilesetStore> {
  const stored = new Map<string, Buffer>();
  const read = (fileset: FilesetRef): Buffer => must(stored.get(getFilesetKey(fileset)), 'a stored fileset');
  return {
    has: (fileset) => stored.has(getFilesetKey(fileset)),
    append: (fileset, _upload, offset, { data }) => {
      stored.set(getFilesetKey(fileset), offset === 0 ? data : Buffer.concat([read(fileset), data]));
      return Promise.resolve();
    },
    openPacked: (fileset) => Promise.resolve({ size: read(fileset).length, content: Readable.from([read(fileset)]) }),
    readManifest: (fileset) => readFileset(Readable.from([read(fileset)]), fileset.digest, ({ manifest }) => manifest),
  };
}

function replace(module: object, name: string, value: unknown): () => void {
  const install = (each: unknown): void => {
    Object.defineProperty(module, name, { value: each });
    syncBuiltinESMExports();
  };
  const original: unknown = Reflect.get(module, name);
  install(value);
  return () => install(original);
}
