// Tier: rest
/** What administrators do to the hosts and to the database, without a thought of the standby. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { dropUdp } from '../../lab/links.js';
import { chapters } from '../chapters.js';
import { Bank } from './bank.js';
import { failOver, planReboot, STRIKES } from './failovers.js';
import { BY_SNAPSHOT, switchesOverAfterOlderData } from './older-data.js';

/** Only the managers log in through the socket. The clients go on without a password. */
const ASK_FOR_PASSWORD = `sed -i -e '1i local all all scram-sha-256' -e '1i host all shop all trust' "$PGDATA/pg_hba.conf"`;
const WRONG_PASSWORD = /password authentication failed/;

test('standby: maintenance loses no confirmed row', async (t) => {
  const bank = await Bank.open(t, 15);
  if (!bank) return;
  const { cluster } = bank;
  const { lab } = cluster;
  const chapter = chapters(t);

  await chapter("a snapshot of the primary's disk is put back", () => switchesOverAfterOlderData(bank, BY_SNAPSHOT));

  await chapter('a rolling reboot waits for the new standby before the new primary is next', async () => {
    const { primary, standby } = await bank.isProtected();
    const rebootOf = (host: string) => cluster.node(host).reboot;
    const isReleased = (host: string) => rebootOf(host)?.state === 'prepared';
    const awaitsStandby = (host: string) => /shop_db has no standby in sync/.test(rebootOf(host)?.waits_for ?? '');
    await planReboot(bank, primary, 'begin');
    await cluster.until(`${primary} may reboot`, () => isReleased(primary));
    await lab.powerOff(primary);
    await bank.waitsFor(/no other node/);
    // Without the overlay between the two hosts, the clone takes as long as the test needs.
    const finishClone = await dropUdp(lab, primary, standby);
    await bank.boot(primary);
    await cluster.until('the first reboot ends or waits', () => !rebootOf(primary) || awaitsStandby(primary));
    assert.ok(awaitsStandby(primary), 'the first reboot has ended without a standby');

    // An impatient user goes on.
    await planReboot(bank, primary, 'cancel');
    await planReboot(bank, standby, 'begin');
    await cluster.until('the leader has decided', () => isReleased(standby) || awaitsStandby(standby));
    await bank.hasAllRows();
    assert.ok(awaitsStandby(standby), 'the new primary may reboot without a standby');

    await finishClone();
    await cluster.until(`${standby} may reboot`, () => isReleased(standby));
    assert.equal(await bank.serves(standby), false);
    await lab.powerOff(standby);
    await bank.hasAllRows();
    await bank.boot(standby);
    await cluster.until('the reboot is over', () => !rebootOf(standby));
  });

  await chapter('status and "volume move" show that the password has changed', async () => {
    const { primary } = await bank.isProtected();
    const before = await cluster.containers(primary, 'shop_db');
    const { id } = must(
      before.find(({ running }) => running),
      'the primary',
    );
    await lab.must(primary, ['docker', 'exec', id, 'sh', '-c', ASK_FOR_PASSWORD]);
    await bank.sql(`SELECT pg_reload_conf(); ALTER ROLE shop PASSWORD 'new'`);
    await bank.statusSays(WRONG_PASSWORD);
    const { code, stderr } = await cluster.trySwarm('volume', 'move', 'shop_db');
    assert.equal(code, 1, stderr);
    assert.match(stderr, WRONG_PASSWORD);

    await bank.sql(`ALTER ROLE shop PASSWORD 'open'`);
    await bank.waitsFor(/^$/);
    await bank.isProtected();
    assert.deepEqual(await cluster.containers(primary, 'shop_db'), before, 'no request is left to stop the primary');
    await failOver(bank, STRIKES['a command']);
  });
});
