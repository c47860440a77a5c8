// Tier: rest
/** The web UI's button that rehearses an app upgrade. The file in the volume is the judge. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { resticImage } from '../../images/restic.js';
import { loadImage } from '../../images/load.js';
import { Registry } from '../../lab/registry.js';
import { browserProblem } from '../../page/browser.js';
import { Stage } from '../../page/stage.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Vault } from '../sets/vault.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

/** Each version adds its number to the data. Version 2 fails after that. */
const renderFile = (image: string): string => `x-backup: { to: vault, schedule: '@never' }
services:
  app:
    image: ${image}
    init: true
    command: [sh, -c, 'echo $$VERSION >> /data/versions; test $$VERSION != 2 && exec sleep 1d; echo no such column; exit 1']
    volumes: [data:/data]
volumes:
  data:
`;

async function tour(stage: Stage, images: readonly string[]): Promise<void> {
  const tab = await stage.open('/stacks/notes');
  const { page } = tab;
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const readVersions = async (): Promise<string[]> => [
    ...new Set((await stage.cluster.swarm('exec', 'notes_app', 'cat', '/data/versions')).trim().split('\n')),
  ];
  const rehearse = async (image = ''): Promise<void> => {
    await tab.open('/deploy?stack=notes');
    await tab.sees('1 service, no problems');
    await page.getByRole('textbox', { name: 'Text of compose.yaml' }).fill(renderFile(image));
    await press('Show the plan');
    await tab.sees('gets another image');
    await tab.check();
    await press('Rehearse on a copy, then deploy');
  };

  await stage.step('a broken version shows its log, and never gets the data', async () => {
    await rehearse(images[1]);
    await tab.sees('Revision 2 has failed');
    await tab.sees(/^no such column$/m, page.getByRole('dialog'));
    await tab.check();
    assert.deepEqual(await readVersions(), ['1']);
  });

  await stage.step('a good version is deployed after its rehearsal', async () => {
    await rehearse(images[2]);
    await tab.sees('The rehearsal has passed');
    await tab.sees('Revision 3 has succeeded');
    assert.deepEqual(await readVersions(), ['1', '3']);
  });
}

test('page-rehearsal', { skip }, async (t) => {
  const restic = await available(t, resticImage());
  if (!restic) return;
  const cluster = await Cluster.up(t, 1);
  await loadImage(cluster.lab, restic);
  await new Vault(t).addTo(cluster);
  const [registry, write] = [await Registry.start(cluster.lab, 'h1', { login: false }), folder(t)];
  const images: string[] = [];
  for (const version of ['1', '2', '3'])
    images.push(await registry.push(`notes:${version}`, version, dirname(write('.keep'))));
  await cluster.swarm('stack', 'deploy', '-c', write('compose.yaml', renderFile(images[0] ?? '')), 'notes');
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, (stage) => tour(stage, images)));
});
