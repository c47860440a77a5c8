import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** All hosts see this folder, and it is not on the disk that has their volumes. Only for little data. */
export const OTHER_DISK = '/dev/shm';

/**
 * Creates a folder that is removed after the test. Returns a function that writes lines to a file in it and returns the
 * file's path.
 */
export function folder(t: TestContext, parent = tmpdir()): (name: string, ...lines: string[]) => string {
  const dir = mkdtempSync(join(parent, 'swarm-e2e-'));
  t.after(() => rmSync(dir, { recursive: true }));
  return (name, ...lines) => {
    const path = join(dir, name);
    writeFileSync(path, `${lines.join('\n')}\n`);
    return path;
  };
}
