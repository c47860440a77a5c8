import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { STANDBY_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import { createCloneChowner } from './clone-owner.js';
import type { VolumeEngine } from './engine.js';

const skip = process.getuid?.() !== 0 && 'only root can change an owner';

test("only a standby's volume is given to its user, and never to root", { skip }, async (t) => {
  const Mountpoint = mkdtempSync(join(tmpdir(), 'clone-'));
  t.after(() => rmSync(Mountpoint, { recursive: true }));
  const ownerAfter = async (service_name: string, User: string): Promise<number[]> => {
    const engine = {
      client: { find: () => Promise.resolve({ Config: { User } }) },
      findVolume: () => Promise.resolve({ Mountpoint }),
    };
    const task = makeTask({ service_name, service_labels: { [STANDBY_LABEL]: 'db' } });
    await createCloneChowner(engine as unknown as VolumeEngine)(task, 'c1', { uid: 10_000, gid: 20_000 });
    const { uid, gid } = statSync(Mountpoint);
    return [uid, gid];
  };
  assert.deepEqual(await ownerAfter('swarm-standby-a', '1000:100'), [11_000, 20_100]);
  assert.deepEqual(await ownerAfter('swarm-standby-a', ''), [11_000, 20_100]);
  assert.deepEqual(await ownerAfter('web', '7:7'), [11_000, 20_100]);
});
