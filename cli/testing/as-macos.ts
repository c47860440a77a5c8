/**
 * For `node --import`: the process sees macOS as its platform, has no /proc and /sys, and cannot load native code. The
 * kernel and the programs that it starts are still those of Linux.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

Object.defineProperty(process, 'platform', { value: 'darwin' });
process.dlopen = (_, file) => {
  throw new Error(`${file} is native code for Linux`);
};
for (const name of ['existsSync', 'openSync', 'readFileSync', 'readdirSync', 'readlinkSync', 'statSync'] as const) {
  const real = fs[name] as (path: unknown, ...rest: unknown[]) => unknown;
  const hidden = (path: unknown): unknown =>
    typeof path === 'string' ? path.replace(/^\/(proc|sys)\b/, '/absent$&') : path;
  Object.assign(fs, { [name]: (path: unknown, ...rest: unknown[]) => real(hidden(path), ...rest) });
}
syncBuiltinESMExports();
