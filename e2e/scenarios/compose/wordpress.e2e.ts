// Tier: rest
/** Real WordPress and MariaDB with their data in `./` folders, deployed from a laptop. The site's author is the judge. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { parse } from 'yaml';
import { loadImage } from '../../images/load.js';
import { mariadbImage } from '../../images/mariadb.js';
import { resticImage } from '../../images/restic.js';
import { wordpressImage } from '../../images/wordpress.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Laptop } from '../laptop.js';
import { printedIn } from '../printed.js';
import { containerOf, containersOf } from './containers.js';

const WORKERS = ['h2', 'h3'];
const SERVICES = ['blog_db', 'blog_wordpress'];
const SITE = 'http://h1:8080';
const CURL = 'curl --silent --show-error --fail --max-time 120 --cookie ~/cookies --cookie-jar ~/cookies';

const PROJECT = `services:
  db:
    image: mariadb:10
    restart: always
    environment:
      MARIADB_ROOT_PASSWORD: \${DB_PASSWORD}
      MARIADB_DATABASE: shop
      TZ: \${TZ:-UTC}
    volumes:
      - ./db:/var/lib/mysql
  wordpress:
    image: wordpress:6
    restart: always
    depends_on: [db]
    ports: ['8080:80']
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: shop
      WORDPRESS_DB_USER: root
      WORDPRESS_DB_PASSWORD: \${DB_PASSWORD}
      TZ: \${TZ:-UTC}
    volumes:
      - ./html:/var/www/html
      - ./uploads.ini:/usr/local/etc/php/conf.d/uploads.ini
`;

test('WordPress with MariaDB keeps its uploads', async (t) => {
  const restic = await available(t, resticImage());
  if (restic === undefined) return;
  const images = [await mariadbImage(), await wordpressImage()];
  const cluster = await Cluster.up(t, 4, 3);
  const { lab } = cluster;
  const chapter = chapters(t);
  for (const image of images) await loadImage(lab, image, WORKERS);
  await loadImage(lab, restic, ['h1', ...WORKERS]);
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h1');
  const laptop = new Laptop(lab, 'h4', { ...(await ssh.client('h4')), SWARM_HOST: 'ssh://root@h1' });
  const type = (script: string, input?: string) => laptop.run(`mkdir -p blog; cd blog; ${script}`, input);
  const deploy = () => type('swarm stack deploy --resolve-image never');

  const answers = (path: string) =>
    until(`${path} answers`, async () => (await laptop.try(`${CURL} '${SITE}${path}'`)).code === 0);
  const uploaded: string[] = [];
  const upload = async (name: string, lines: number) => {
    await laptop.run(`seq ${lines} >${name}
      nonce=$(${CURL} '${SITE}/wp-admin/admin-ajax.php?action=rest-nonce')
      ${CURL} --header "X-WP-Nonce: $nonce" --form file=@${name} '${SITE}/?rest_route=/wp/v2/media'`);
    uploaded.push(name);
  };
  /** The list comes from the database, and the files from the folder. */
  const checkUploads = async () => {
    const library = '/?rest_route=/wp/v2/media&orderby=id&order=asc';
    await answers(library);
    const media = JSON.parse(await laptop.run(`${CURL} '${SITE}${library}'`)) as { source_url: string }[];
    assert.equal(media.length, uploaded.length);
    for (const [at, { source_url }] of media.entries()) await laptop.run(`${CURL} ${source_url} | cmp ${uploaded[at]}`);
  };
  const runOn = async (host: string) => {
    for (const service of SERVICES) await containerOf(lab, [host], service);
  };
  const lose = async (host: string) => {
    await lab.powerOff(host);
    await cluster.until(`${host} is down`, () => cluster.node(host).status.state === 'down');
  };

  await chapter('the project deploys, and its author installs the site and uploads a file', async () => {
    await type('for node in h1 h3; do swarm node update --availability pause $node; done');
    await type('cat >compose.yaml; echo DB_PASSWORD=sesame >.env; echo upload_max_filesize=1K >uploads.ini', PROJECT);
    await deploy();
    await answers('/wp-admin/install.php');
    const form = 'weblog_title=Blog&user_name=author&admin_email=author@example.com&admin_password=p&admin_password2=p';
    await laptop.run(`${CURL} --data '${form}' '${SITE}/wp-admin/install.php?step=2'
      ${CURL} --data 'log=author&pwd=p' ${SITE}/wp-login.php`);
    await upload('small.txt', 10);
    await checkUploads();
  });

  await chapter('only the worker that runs the task has got the files', async () => {
    const filesOn = (host: string) => lab.must(host, ['find', '/var/lib', '-type', 'f', '-path', '*/filesets/*']);
    assert.notEqual(await filesOn('h2'), '');
    assert.equal(await filesOn('h3'), '');
    await type('swarm node update --availability active h3');
  });

  await chapter('an edit of a mounted file raises the limit of uploads', async () => {
    await assert.rejects(upload('large.txt', 10_000), /error: 500/);
    await type('echo upload_max_filesize=1M >uploads.ini');
    await deploy();
    await checkUploads();
    await upload('large.txt', 10_000);
  });

  await chapter('an update of both services', async () => {
    await type('echo TZ=Europe/Lisbon >>.env');
    await deploy();
    await checkUploads();
  });

  await chapter('a drain', async () => {
    await type('swarm node update --availability drain --move-volumes --wait h2');
    await runOn('h3');
    await type('swarm node update --availability active h2');
    await checkUploads();
    await upload('moved.txt', 10_000);
  });

  await chapter('a power loss', async () => {
    await lose('h3');
    for (const service of SERVICES) assert.deepEqual(await containersOf(lab, ['h2'], service), []);
    await lab.boot('h3');
    await lab.startSwarmd('h3');
    await runOn('h3');
    await checkUploads();
  });

  await chapter("the guide's backups bring both folders back when the host is lost for good", async () => {
    const password = folder(t)('password', 'a long password');
    await cluster.swarm('backup-target', 'create', '--password-file', password, 'vault', dirname(password));
    const guide = printedIn('compose.md', '## Back up MariaDB and SQLite', 'yaml');
    const { db, gitea } = (parse(guide) as { volumes: Record<string, object> }).volumes;
    const volumes = { db, html: { ...gitea, 'x-folder': './html' } };
    await type('cat >compose.override.yaml', JSON.stringify({ volumes }));
    await deploy();
    await checkUploads();
    await type('swarm volume backup blog_project.db; swarm volume backup blog_project.html');
    await lose('h3');
    await type('swarm volume restore --yes blog_project.db; swarm volume restore --yes blog_project.html');
    await runOn('h2');
    await checkUploads();
  });
});
