import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';

test('swarmd: no small buffer keeps more memory than its own bytes, however it was made', () => {
  const probe = `
    import { getCodec } from '${import.meta.resolve('../proto/messages.js')}';
    process.on('exit', () => {
      const encoded = getCodec('Task').encode({ id: 'abc' });
      const all = [encoded, Buffer.from(encoded), Buffer.concat([encoded]), Buffer.from('hello'), Buffer.allocUnsafe(5)];
      console.log(all.map((bytes) => bytes.buffer.byteLength).join());
    });`;
  const flag = `--import=data:text/javascript,${encodeURIComponent(probe)}`;
  const printed = execFileSync(process.execPath, [flag, join(import.meta.dirname, 'main.js'), '--version']);
  assert.match(String(printed), /^5,5,5,5,5$/m);
});
