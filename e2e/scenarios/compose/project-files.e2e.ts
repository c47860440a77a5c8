// Tier: promises
// Software: current
// Promise: Bring your Compose project and your Docker tools
// Failure: the host with all tasks and all data loses power
/**
 * The real Docker Compose is the oracle. A laptop has two checkouts of each project: Compose runs one there, and the
 * other is deployed. Users and containers do the same to both, so all containers must see the same.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { prepareComparison } from '../../compose/comparison.js';
import { SHOP } from '../../compose/projects/shop.js';
import { composeIn } from '../../lab/compose.js';
import { until } from '../../lab/run.js';
import { LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Laptop } from '../laptop.js';
import { containerOf, containersOf, runIn } from './containers.js';

const NODES = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';

const IDLE = `x-idle: &idle
  image: busybox
  pull_policy: never
  command: sleep 1d
  stop_signal: SIGKILL
  network_mode: none
  environment: { VERSION: '\${VERSION}' }
  deploy: { update_config: { monitor: 1ms } }`;

const PROJECTS = {
  site: {
    services: `
  web:
    <<: *idle
    volumes: ['./html:/m/html:ro', './web.conf:/m/web.conf']
  store:
    <<: *idle
    volumes: ['./data:/m/data']
  gallery:
    <<: *idle
    volumes: ['./data/public:/m/public:ro']`,
    files: `mkdir -p html/cgi-bin html/empty 'html/über uns'
      echo one >html/index.html; echo old >html/old.html; printf '\\0\\1\\377' >'html/über uns/a b.png'
      echo date >html/cgi-bin/now; chmod 750 html/cgi-bin/now; chmod 700 html/empty
      ln -s index.html html/home.html; ln -s /etc/shadow html/outside
      echo 'workers 1' >web.conf; chmod 600 web.conf`,
  },
  wiki: {
    services: `
  app:
    <<: *idle
    volumes:
      - { type: bind, source: ., target: /m/app }
      - ./secret.txt:/m/app/pages/start:ro`,
    files: 'mkdir pages; echo hello >pages/start; echo light >theme; echo en >language; echo psst >secret.txt',
  },
};
const SERVICES = ['site_web', 'site_store', 'site_gallery', 'wiki_app'];

const LOOK = `echo "version $VERSION"
awk '$2 ~ "^/m/" { print $2, substr($4, 1, 2) }' /proc/mounts | sort
find /m -mindepth 1 -exec stat -c '%N %A' {} + | sort
find /m -type f -exec md5sum {} + | sort`;

test('Compose projects from a laptop, beside the real Docker Compose', async (t) => {
  const cluster = await Cluster.up(t, 4, 3, 3);
  const { lab } = cluster;
  const compose = await available(t, composeIn(lab));
  if (!compose) return;
  const chapter = chapters(t);
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h3');
  const laptop = new Laptop(lab, LAPTOP, { ...(await ssh.client(LAPTOP)), SWARM_HOST: 'ssh://root@h3' });

  const stack = (project: string, args: string) => laptop.run(`cd swarm/${project}; swarm stack ${args} 2>&1`);
  const up = (project: string) => compose(LAPTOP, `${SSH_HOME}/compose/${project}`, 'up', '--detach');
  const deploy = async (project: string) => (await Promise.all([stack(project, 'deploy'), up(project)]))[0];
  const edit = async (project: string, script: string, input?: string) => {
    for (const checkout of [`swarm/${project}`, `compose/${project}`])
      await laptop.run(`mkdir -p ${checkout}; cd ${checkout}; ${script}`, input);
  };
  const inBoth = async (service: string, script: string, hosts = NODES) => {
    const both = [await containerOf(lab, hosts, service), { host: LAPTOP, id: `${service.replace('_', '-')}-1` }];
    return Promise.all(both.map((container) => runIn(lab, container, script)));
  };
  const compare = async (services = SERVICES, hosts = NODES) => {
    for (const service of services) {
      const [ours, theirs = ''] = await inBoth(service, LOOK, hosts);
      assert.match(theirs, /^\/m\/\w+ r[ow]$/m);
      assert.equal(`${service}: ${ours}`, `${service}: ${theirs}`);
    }
  };
  const restartedBy = async (work: () => Promise<unknown>) => {
    const ids = () => Promise.all(SERVICES.map(async (name) => (await containerOf(lab, NODES, name)).id));
    const before = await ids();
    await work();
    return (await ids()).flatMap((id, at) => (id === before[at] ? [] : SERVICES[at]));
  };
  const setNode = (host: string, ...flags: string[]) =>
    cluster.swarm('node', 'update', '--availability', ...flags, host);

  await chapter('files arrive with their modes and links, and a missing folder is created', async () => {
    await setNode('h3', 'pause'); // so that the drain has to move everything
    for (const [project, { services, files }] of Object.entries(PROJECTS))
      await edit(project, `cat >compose.yaml; echo VERSION=1 >.env; ${files}`, `${IDLE}\nservices:${services}\n`);
    await Promise.all([deploy('site'), deploy('wiki')]);
    await inBoth('site_store', 'echo order >/m/data/orders; echo cat >/m/data/public/photo');
    await inBoth('wiki_app', 'echo dark >/m/app/theme; echo news >/m/app/pages/news');
    await compare();
  });

  await chapter('an edit restarts only the service that mounts it, and the plan names the files', async () => {
    await edit('site', 'echo two >html/index.html; mv html/old.html html/new.html; echo "workers 2" >web.conf');
    const plan = await stack('site', 'plan');
    for (const name of ['index.html', 'old.html', 'new.html', 'web.conf']) assert.ok(plan.includes(name), plan);
    assert.deepEqual(await restartedBy(() => Promise.all([deploy('site'), deploy('wiki')])), ['site_web']);
    await compare(['site_web']);
  });

  await chapter('a rollback brings the old files back', async () => {
    await stack('site', 'rollback site');
    await edit('site', 'echo one >html/index.html; mv html/new.html html/old.html; echo "workers 1" >web.conf');
    await compare(['site_web']);
  });

  await chapter("an update brings edits, keeps what tasks have written, and leaves the laptop's data", async () => {
    await edit('site', 'echo VERSION=2 >.env');
    await edit('wiki', 'echo VERSION=2 >.env; echo de >language');
    await laptop.run('cd swarm; mkdir site/data; echo trial >site/data/orders; echo blue >wiki/theme');
    const [site, wiki] = await Promise.all([deploy('site'), deploy('wiki')]);
    assert.match(site, /\.\/data is not sent/);
    assert.match(wiki, /theme.*task/);
    await compare();
  });

  await chapter('a drain takes files and data along, and edits still arrive', async () => {
    await Promise.all([setNode('h1', 'pause'), setNode('h2', 'pause'), setNode('h3', 'active')]);
    await Promise.all(['h1', 'h2'].map((host) => setNode(host, 'drain', '--move-volumes', '--wait')));
    await edit('wiki', 'echo fr >language');
    assert.match(await deploy('wiki'), /theme.*task/);
    await compare(SERVICES, ['h3']);
    await Promise.all([setNode('h1', 'active'), setNode('h2', 'active')]);
  });

  await chapter('after a power loss, a task that only reads starts elsewhere, and the others wait', async () => {
    await inBoth('site_store', 'echo later >>/m/data/orders');
    await inBoth('wiki_app', 'echo later >>/m/app/pages/news');
    await lab.powerOff('h3');
    await compare(['site_web'], ['h1', 'h2']);
    await until('status names those that wait', async () => {
      const { stdout } = await cluster.trySwarm('status');
      return stdout.includes('site_store') && stdout.includes('wiki_app');
    });
    for (const service of SERVICES.slice(1)) assert.deepEqual(await containersOf(lab, ['h1', 'h2'], service), []);
    await lab.boot('h3');
    await lab.startSwarmd('h3');
    await compare();
  });

  await chapter('programs observe the same after a start and a crash, except as documented', async () => {
    const compareStep = await prepareComparison(cluster, compose, [SHOP]);
    for (const step of ['start', 'crash'] as const) assert.deepEqual(await compareStep(step), []);
  });
});
