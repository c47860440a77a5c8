import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import type { FakeSwarm, Result } from './fake-swarm.js';
import { withoutTarget } from './results.js';

/** Lets a command find these files by their names, in any folder. */
export function withFiles(files: Readonly<Record<string, string>>): Partial<Io> {
  const read = (path: string): string => {
    const text = files[path.slice(path.lastIndexOf('/') + 1)];
    if (text === undefined)
      throw swarmError('FILE_UNREADABLE', { path, detail: 'no such file' }, { cause: { code: 'ENOENT' } });
    return text;
  };
  return {
    readFile: read,
    readBytes: (path, most) => Buffer.from(read(path)).subarray(0, most),
    isFolder: (path) => {
      read(path);
      return false;
    },
  };
}

/** Runs `swarm stack …` with these files. */
export const runStack = (
  fake: FakeSwarm,
  files: Readonly<Record<string, string>>,
  argv: readonly string[],
): Promise<Result> => fake.swarm(['stack', ...argv], withFiles(files)).then(withoutTarget);
