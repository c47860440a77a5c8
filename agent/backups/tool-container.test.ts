import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { FakeEngine } from '../testing/fake-engine.js';
import type { BackupDeps } from './deps.js';
import { ToolContainer } from './tool-container.js';

class Tool extends ToolContainer {
  static createWith(deps: Partial<BackupDeps>, signal: AbortSignal): Promise<void> {
    return new Tool(deps as BackupDeps, 'restic:1', signal).create({});
  }
}

test("restic's image comes by the puller that makes room on a full disk", async (t) => {
  const engine = new FakeEngine({ clock: new SimClock() });
  const puller = { pullImage: (image: string) => Promise.resolve(void engine.images.set(image, {})) };
  await Tool.createWith(
    { nodeId: 'n1', engine, puller, random: new SeededRandom(1), containersInUse: new Set() },
    t.signal,
  );
  assert.equal(engine.containers.length, 1);
});
