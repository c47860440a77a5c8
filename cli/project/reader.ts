/** Reads the files that a stack's services mount from this machine's disk. */
import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { ProjectFileSystem } from '../../client/project/file-system.js';
import { IgnoreRules } from '../../client/project/ignore-rules.js';
import { createMountReader } from '../../client/project/reader.js';
import type { ProjectReader } from '../../stackfiles/project-files/reader.js';
import type { Io } from '../app.js';

const DISK: ProjectFileSystem = {
  exists: existsSync,
  lstat: (path) => lstatSync(path),
  realpath: (path) => realpathSync(path),
  readlink: (path) => readlinkSync(path),
  readdir: (path) => readdirSync(path),
  readFile: (path) => readFileSync(path),
  readHead(path, length) {
    const [file, head] = [openSync(path, 'r'), Buffer.alloc(length)];
    try {
      return head.subarray(0, readSync(file, head));
    } finally {
      closeSync(file);
    }
  },
  reread: (path) => readFile(path),
};

/** `folder` is the folder of the stack file. */
export const createProjectReader = (io: Pick<Io, 'readFile'>, folder: string): ProjectReader =>
  createMountReader(DISK, folder, () => new IgnoreRules(DISK, folder, (path) => io.readFile(path)));
