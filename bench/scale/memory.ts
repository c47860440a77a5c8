/** What the memory of this process consists of. */
import { readFileSync } from 'node:fs';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Bytes. */
export interface Memory {
  /** The sum of the next four. */
  resident: number;
  /** Mapped files: the program, and the tables of LevelDB. */
  files: number;
  /** The young generation of V8, and its other spaces, with their garbage. */
  young: number;
  old: number;
  native: number;
  /** What a full collection leaves: objects, compiled code, and the content of buffers. */
  objects: number;
  code: number;
  buffers: number;
}

const spaces = (names: RegExp, size: 'physical_space_size' | 'space_used_size'): number =>
  getHeapSpaceStatistics().reduce((sum, space) => sum + (names.test(space.space_name) ? space[size] : 0), 0);

export function memoryInParts(): Memory {
  const resident = process.memoryUsage.rss();
  const files = 1024 * Number(/^RssFile:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
  const [young, old] = [spaces(/^new/, 'physical_space_size'), spaces(/^(?!new)/, 'physical_space_size')];
  setFlagsFromString('--expose-gc');
  runInNewContext('gc(); gc()'); // the second waits until the buffers of the first are freed
  const [objects, code] = [
    spaces(/^(?!code|trusted)/, 'space_used_size'),
    spaces(/^(code|trusted)/, 'space_used_size'),
  ];
  const native = resident - files - young - old;
  return { resident, files, young, old, native, objects, code, buffers: process.memoryUsage().arrayBuffers };
}
