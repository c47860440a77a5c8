// Tier: rest
/** Whoever may deploy chooses the programs that write the WAL and print the base backup. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Image } from '../../images/image.js';
import { layerOf, text } from '../../images/layer.js';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { chapters } from '../chapters.js';
import { ArchivedShop, FOLDER } from './archived-shop.js';

const RECEIVER = `#!/bin/sh
for chain in /archive/*/; do ln -sf /target/marker "$chain.until"; ln -sf /target/marker "$chain"link; done
ln -sfn /target /archive/plantedchain
exec /usr/lib/postgresql/15/bin/pg_receivewal "$@"
`;
const BASE_BACKUP = `#!/bin/sh
cd "$(mktemp -d)"; echo 15 >PG_VERSION; : >backup_manifest; chown -R postgres .; ln -s /target pg_wal; tar -c *
`;

async function hostileImage(): Promise<Image> {
  const { config, layers } = await postgresImage();
  const programs = { pg_receivewal: RECEIVER, pg_basebackup: BASE_BACKUP };
  const layer = await layerOf(
    Object.entries(programs).map(([name, script]) => text(`usr/local/bin/${name}`, script, 0o755)),
  );
  return { name: 'hostile:15', config, layers: [...layers, layer] };
}

test('archive: the links that an image plants do not reach the target', async (t) => {
  const shop = await ArchivedShop.up(t, 1, [hostileImage()]);
  if (!shop) return;
  const { cluster } = shop;
  const chapter = chapters(t);
  const shell = (script: string) => cluster.lab.must('h1', ['sh', '-ec', script]);
  const looseFiles = () => shell(`cd ${FOLDER}; find . -maxdepth 1 -type f -printf '%p %u '; cat marker`);
  await shell(`echo untouched >${FOLDER}/marker`);
  const since = String(Math.floor(Date.now() / 1000));

  await chapter("in the receiver's volume", async () => {
    await shop.deploy({ image: 'hostile:15', mount: postgresFolders(15).volume });
    await shop.reaches('the WAL was shipped', ({ stored_until, failure }) => stored_until + failure !== '');
    assert.equal(await looseFiles(), './marker root untouched\n');
  });

  await chapter('in a base backup', async () => {
    await shop.stored();
    const { stderr } = await cluster.trySwarm('volume', 'restore', '--test', 'shop_db');
    assert.match(stderr, /cannot load the backup/);
    assert.equal(await looseFiles(), './marker root untouched\n');
  });

  await chapter('whatever their path, since no container runs both restic and a script on those files', async () => {
    const format = `--format '{{.Actor.ID}} {{.Action}}'`;
    const events = await shell(`docker events --since ${since} --until 0s --filter event=exec_start ${format}`);
    const running = (command: RegExp): string[] =>
      events.split(/^(?=[\da-f]{64} )/m).flatMap((event) => (command.test(event) ? event.slice(0, 64) : []));
    const [restic, scripts] = [running(/: restic --repo/), running(/\.until|--numeric-owner/)];
    assert.ok(restic.length > 0 && scripts.length > 0, events);
    assert.deepEqual(
      scripts.filter((id) => restic.includes(id)),
      [],
    );
  });
});
