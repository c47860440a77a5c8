import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { COMMANDS } from './ready.js';

test('scripts/setup.sh installs every command that a lab needs, also where no tests will run', () => {
  const [, needed = ''] = /^needed=\((.*?)\)$/ms.exec(readFileSync('scripts/setup.sh', 'utf8')) ?? [];
  const installed = needed.split(/\s+/).map((pair) => pair.split(':')[0]);
  assert.deepEqual(
    COMMANDS.filter((command) => !installed.includes(command)),
    [],
  );
});
