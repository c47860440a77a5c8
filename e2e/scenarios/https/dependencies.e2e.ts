// Tier: rest
/** The visitor of WordPress goes on while its data moves. restarts.e2e.ts has its backup and the database's update. */
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { mariadbImage } from '../../images/mariadb.js';
import { resticImage } from '../../images/restic.js';
import { wordpressImage } from '../../images/wordpress.js';
import { Customers } from '../../routes/customers.js';
import { WordpressSite } from '../../routes/wordpress-site.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Vault } from '../sets/vault.js';

test('dependencies: the visitor of WordPress sees no error while its volumes move', async (t) => {
  const images = await available(t, Promise.all([haproxyImage(), resticImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 2);
  for (const image of [...images, await mariadbImage(), await wordpressImage()]) await loadImage(cluster.lab, image);
  await new Vault(t).addAsOnlyTarget(cluster);
  const site = new WordpressSite(t, cluster, (await Customers.at(t, cluster.lab)).visitor, ['h1', 'h2']);
  const chapter = chapters(t);

  await cluster.swarm('node', 'update', '--availability', 'pause', 'h2');
  await site.install();
  await cluster.swarm('node', 'update', '--availability', 'active', 'h2');

  await chapter('a move of the database', () => site.assertUnnoticed(['db'], 'volume', 'move', 'press_db', 'h2'));
  await chapter('a move of its files', () => site.assertUnnoticed(['wordpress'], 'volume', 'move', 'press_html', 'h2'));
  await chapter('a drain', () =>
    site.assertUnnoticed(
      ['db', 'wordpress'],
      'node',
      'update',
      '--availability',
      'drain',
      '--move-volumes',
      '--wait',
      'h2',
    ),
  );
});
