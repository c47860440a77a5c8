// Tier: rest
/** A standby on a node where it is of no use, while a third node could have it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Bank } from './bank.js';
import { failOver, STRIKES } from './failovers.js';

/** Without its files, the standby clones the primary again at each start. */
const SHRINK_DISK = `id=$(docker ps --quiet --filter name=swarm-standby-)
mount -t tmpfs -o size=4m tmpfs "$(docker inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' $id | grep volumes/swarm-standby-)"
docker kill $id`;

test('standby: it leaves a node where the database could not run', async (t) => {
  const bank = await Bank.open(t, 15, () => Cluster.up(t, 4, 4, 3));
  if (!bank) return;
  const { cluster } = bank;
  const chapter = chapters(t);
  const set = (host: string, availability: string) =>
    cluster.swarm('node', 'update', '--availability', availability, host);
  const roles = async () => {
    const { primary, standby } = await bank.isProtected();
    const spare = ['h2', 'h3', 'h4'].find((host) => host !== primary && host !== standby);
    return { primary, standby, spare: must(spare, 'a third host') };
  };
  const movesTo = (host: string) =>
    bank.until(
      `${host} has a standby in sync`,
      (volume) => isStandbyInSync(volume) && volume.standby?.node_id === cluster.node(host).id,
    );

  await chapter('a switchover to a paused node is refused, and the primary runs on', async () => {
    const { primary, standby, spare } = await roles();
    const before = await cluster.containers(primary, 'shop_db');
    for (const host of [spare, standby]) await set(host, 'pause');
    for (const node of [[], [standby]]) {
      const { code, stderr } = await cluster.trySwarm('volume', 'move', 'shop_db', ...node);
      assert.equal(code, 1, stderr);
      assert.match(stderr, /pause/);
    }
    await bank.hasAllRows();
    assert.deepEqual(await cluster.containers(primary, 'shop_db'), before);
  });

  await chapter('the standby moves from the paused node to a free one, and takes over there', async () => {
    const { standby, spare } = await roles();
    await set(spare, 'active');
    await movesTo(spare);
    await failOver(bank, STRIKES['a cut link']);
    assert.ok(await bank.serves(spare));
    await set(standby, 'active');
  });

  await chapter('status has the error of a standby that keeps failing, and the standby moves', async () => {
    const { standby, spare } = await roles();
    await set(spare, 'pause');
    await cluster.lab.must(standby, ['sh', '-ec', SHRINK_DISK]);
    await bank.statusSays(/unprotected[^]*No space left on device/);
    await bank.confirms();
    await set(spare, 'active');
    await movesTo(spare);
    await failOver(bank, STRIKES['a command']);
  });
});
