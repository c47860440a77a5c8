/**
 * Rotates the daemon's log. `swarm init` and `swarm join` make the daemon log to a file in the state directory, which
 * no other program rotates. When the file reaches its limit, its lines move to a second file and replace the lines
 * there. Any other destination, such as the systemd journal, rotates its own data.
 */
import { copyFileSync, fstatSync, ftruncateSync, rmSync, statSync } from 'node:fs';
import type { pino } from 'pino';
import { limits } from '../lib/limits.js';
import { createFileDestination } from '../lib/log.js';
import { trySystemCall } from '../lib/system-errors.js';

export const LOG_FILE_NAME = 'swarmd.log';

/** Writes to `fd`, and rotates the file if `fd` is the file at `path`. */
export function createRotatingLog(
  path: string,
  fd: number,
  maxBytes = limits.log_file_bytes_max,
): pino.DestinationStream {
  const destination = createFileDestination(fd);
  if (!isSameFile(path, fd)) return destination;
  let size = fstatSync(fd).size;
  return {
    write: (line) => {
      const bytes = Buffer.byteLength(line);
      // A failed rotation cannot be logged from here. The size is then counted from 0 again, so the next attempt comes
      // after another `maxBytes`.
      if (size > 0 && size + bytes > maxBytes)
        size = trySystemCall(
          () => rotateLog(path, fd),
          () => 0,
        );
      size += bytes;
      destination.write(line);
    },
  };
}

/**
 * Copies and truncates the file instead of renaming it, since other programs may be reading it. On a full disk, the
 * older lines are lost. Returns the new size.
 */
function rotateLog(path: string, fd: number): number {
  const older = `${path}.1`;
  try {
    copyFileSync(path, older);
  } catch {
    rmSync(older, { force: true });
  }
  ftruncateSync(fd);
  return fstatSync(fd).size;
}

function isSameFile(path: string, fd: number): boolean {
  const [atPath, atFd] = [statSync(path, { throwIfNoEntry: false }), fstatSync(fd)];
  return atPath !== undefined && atFd.isFile() && atPath.dev === atFd.dev && atPath.ino === atFd.ino;
}
