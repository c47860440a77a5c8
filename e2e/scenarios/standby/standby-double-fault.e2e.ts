// Tier: rest
/** The primary is lost while the standby lags. The standby's host also has the much older copy of a former primary. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { advisedIn } from '../small-disk.js';
import { Bank, type Roles } from './bank.js';
import { failOver, STRIKES } from './failovers.js';

const VOLUMES = '/var/lib/docker/volumes';

/** Writes the note while the standby is in sync, and the note in capitals while the standby is away. */
async function loseBoth(bank: Bank, note: string): Promise<Roles & { inStandby: Set<string> }> {
  const { cluster } = bank;
  const { primary, standby } = await bank.isProtected();
  await bank.sql(`CREATE TABLE IF NOT EXISTS notes (note text); INSERT INTO notes VALUES ('${note}')`);
  const inStandby = bank.confirmedIds();
  await cluster.lab.cut(standby);
  await bank.sql(`INSERT INTO notes VALUES (upper('${note}'))`);
  await cluster.lab.cut(primary);
  await cluster.lab.heal(standby);
  await bank.waitsFor(/no standby has all confirmed commits/);
  await cluster.until(`${standby} is back`, () => cluster.node(standby).status.state === 'ready');
  return { primary, standby, inStandby };
}

/** Returns the volumes of the host's engine in whose files the text is. */
async function volumesWith({ cluster }: Bank, host: string, text: string): Promise<string[]> {
  const { stdout } = await cluster.lab.exec(host, ['grep', '-rlsF', text, VOLUMES]);
  const names = (await cluster.lab.must(host, ['docker', 'volume', 'ls', '--quiet'])).split('\n');
  return names.filter((name) => stdout.includes(`${VOLUMES}/${name}/`));
}

/** The former primary confirms commits alone until it is stopped. Waits until the managers have nothing left to remove. */
async function bringBack(bank: Bank, host: string): Promise<void> {
  await bank.cluster.lab.heal(host);
  await until('the former primary has stopped', async () => !(await bank.serves(host)), { everyMs: 500 });
  await bank.isProtected();
  await bank.until(
    'no former standby awaits its removal',
    ({ standby }) => Object.keys(standby?.left ?? {}).length === 0,
  );
}

test('standby: after a double fault, the newest data is advised first, and is never deleted', async (t) => {
  const bank = await Bank.open(t, 15);
  if (!bank) return;
  const { cluster } = bank;
  const chapter = chapters(t);
  // A default backup could be newer than the standby, and would then be advised first.
  await cluster.swarm('update', '--default-backups=false');
  await failOver(bank, STRIKES['a command']);

  await chapter('the first command of status brings back every row that the standby had', async () => {
    const { primary, standby, inStandby } = await loseBoth(bank, 'first-note');
    const status = await bank.statusSays(/does not fail over/);
    assert.match(status, new RegExp(`"swarm volume use shop_db ${standby}"`));
    await cluster.lab.swarm('h1', advisedIn(status), { input: 'y\n' });
    assert.equal(await bank.sql('SELECT DISTINCT note FROM notes'), 'first-note');
    assert.ok(await bank.serves(standby));

    await bringBack(bank, primary);
    bank.giveUpAllBut(inStandby);
    await bank.hasAllRows();
    assert.deepEqual(await volumesWith(bank, primary, 'FIRST-NOTE'), ['shop_db']);
    assert.match(await cluster.swarm('volume', 'ls'), new RegExp(`^${primary} +shop_db .* split`, 'm'));
    await cluster.swarm('volume', 'use', 'shop_db', standby);
  });

  await chapter('after "volume use" of the old copy, the volume of the standby stays as a split copy', async () => {
    const { primary, standby } = await loseBoth(bank, 'second-note');
    await cluster.swarm('volume', 'use', '--force', 'shop_db', standby);
    assert.doesNotMatch(await bank.sql('TABLE notes'), /second-note/);

    await bringBack(bank, primary);
    await cluster.swarm('volume', 'rm', '--stale', 'shop_db');
    const kept = await volumesWith(bank, standby, 'second-note');
    assert.equal(kept.length, 1);
    assert.match(await cluster.swarm('volume', 'ls'), new RegExp(`^${standby} +${kept.join()} .* split`, 'm'));
  });
});
