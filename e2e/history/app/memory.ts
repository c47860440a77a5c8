/** Numbers in memory, which are written only on request, or when the program ends, as Redis does. */
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findContainerId, type NumberStore } from './numbers.js';

export function replaceFile(folder: string, path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { flush: true });
  renameSync(`${path}.new`, path);
  const descriptor = openSync(folder, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}

export function openMemoryStore(folder: string): NumberStore {
  const path = join(folder, 'dump.json');
  const container = findContainerId(readFileSync('/proc/self/mountinfo', 'utf8'));
  const numbers = new Set(existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as number[]) : []);
  const save = (): void => replaceFile(folder, path, JSON.stringify([...numbers]));
  process.on('exit', save);
  return {
    save,
    add(number) {
      numbers.add(number);
      return Promise.resolve({ container });
    },
    read: () => Promise.resolve({ container, numbers: [...numbers] }),
    check: () => Promise.resolve({ container, damage: '' }),
  };
}
