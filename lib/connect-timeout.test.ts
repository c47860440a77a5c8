import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { fileURLToPath } from 'node:url';

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

for (const [program, main] of Object.entries({ swarm: '../cli/main.js', swarmd: '../node/main.js' }))
  test(`${program} reaches a host that is far away, and whose other address does not work`, () => {
    const args = ['--import', pathOf('../e2e/networks/far-host.js'), pathOf(main), '--version'];
    assert.match(spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout, /^far host: connected$/m);
  });
