// Tier: rest
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { nodeOf } from '../../lab/node-release.js';
import { run } from '../../lab/run.js';
import { available } from '../available.js';

const DIST = join(import.meta.dirname, '../../..');
const PROGRAMS = { swarm: 'cli/main.js', swarmd: 'node/main.js' };

// Debian 11 has 12, Debian 12 and Ubuntu 24.04 have 18, and Debian 13 has 20. Release 0.23.0 has installed 24.
for (const release of ['12', '18', '20', '24'])
  test(`old Node.js: on ${release}, both programs print one line and fail`, async (t) => {
    const folder = await available(t, nodeOf(release));
    if (folder === undefined) return;
    const line = String.raw`Node\.js ${release}\.\S+ \(.*/node\) is not supported\. Install Node\.js 26 or later\.\n`;
    for (const build of [DIST, join(DIST, 'bundle')])
      for (const [program, main] of Object.entries(PROGRAMS)) {
        // By its first line, whose flags the old version must know too.
        const argv = ['env', `PATH=${folder}`, join(build, main), '--version'];
        const { code, stdout, stderr } = await run(argv);
        assert.match(stderr, new RegExp(`^${program}: ${line}$`));
        assert.deepEqual([code, stdout], [1, '']);
      }
  });
