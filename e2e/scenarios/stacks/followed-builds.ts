/** Chapters about what the builds of a commit can use. The stack `site` follows the folder of that name. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fetchBuildx, installBuildx } from '../../lab/buildx.js';
import type { LabGitServer } from '../../lab/git-server.js';
import type { Lab } from '../../lab/lab.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import type { Cluster } from '../cluster.js';
import { fetchFollow } from './followed-shop.js';

const TOKEN = 'npm_4f9c2e71d0b3a85e';
const LOGINS = '/var/lib/logins';
const TASK = 'command: sleep 1d, init: true, deploy: { update_config: { monitor: 1s } }';

interface Setup {
  cluster: Cluster;
  git: LabGitServer;
  /** The host with the repository. It gets a registry too. */
  server: string;
  managers: readonly string[];
}

/** Returns the address of a second front of the registry. Engines accept its certificate, and no other program does. */
async function serveWithTokens(lab: Lab, host: string, registry: Registry): Promise<string> {
  const [folder, address] = ['/var/lib/tokens', `${lab.address(host)}:5443`];
  const script = `mkdir ${folder}; cd ${folder}; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes \
    -days 2 -subj /CN=registry -addext subjectAltName=IP:${lab.address(host)} -keyout key.pem -out cert.pem`;
  await lab.must(host, ['sh', '-ec', script]);
  const program = join(import.meta.dirname, '../../lab/token-proxy-main.js');
  await lab.startProgram(host, 'tokens', [process.execPath, program, folder, address, registry.addr]);
  await until('the proxy listens', async () => (await lab.must(host, ['ss', '-Hltn', 'sport = :5443'])) !== '');
  return address;
}

export async function testFollowedBuilds(t: TestContext, { cluster, git, server, managers }: Setup): Promise<void> {
  const { lab } = cluster;
  const registry = await Registry.start(lab, server, { login: false });
  const [os, withTokens] = [await registry.push('os:1', '1', LOGINS), await serveWithTokens(lab, server, registry)];
  // The registry lacks it, so a build that asks for this name fails.
  const base = `${registry.addr}/acme-base`;
  const files = {
    'compose.yaml': `services:
  app: { build: { context: app, network: none, args: [SWARM_COMMIT] }, environment: [SWARM_COMMIT], ${TASK} }
  tool: { build: { context: tool, network: none }, volumes: ['./conf:/conf:ro'], ${TASK} }
  base: { image: '${base}', build: { context: base, network: none }, profiles: [build] }`,
    'base/Dockerfile': `FROM ${os}\nRUN echo base $VERSION >/base`,
    'app/Dockerfile': `FROM ${base}\nARG SWARM_COMMIT\nRUN echo $SWARM_COMMIT >/commit`,
    'tool/Dockerfile': `ARG BASE=${base}:latest\nFROM $BASE`,
  };
  const inFolder = (texts: Record<string, string>) =>
    Object.fromEntries(Object.entries(texts).map(([path, text]) => [`site/${path}`, text]));
  const follow = (...args: string[]) => cluster.swarm('stack', 'follow', 'site', ...args);
  const runIn = (service: string, script: string) => cluster.swarm('exec', `site_${service}`, 'sh', '-c', script);
  /** Builds the repository's files by hand. Returns all that the command has printed. */
  const planByHand = async (env: Record<string, string> = {}): Promise<string> => {
    const input = await git.run('tar -cf - .git site | base64');
    const script = 'cd "$(mktemp -d -p /run)"; base64 -d | tar -xf -; cd site; swarm stack plan --build --verbose 2>&1';
    return lab.must('h1', ['sh', '-ec', script], { input, env });
  };

  await t.test("another service's image is the base, and only what uses the commit's id restarts", async () => {
    await git.run('mkdir -p site/conf; ln -s /base site/conf/link');
    const first = await git.push('Open the site', inFolder(files));
    assert.match(await planByHand({ DOCKER_BUILDKIT: '0' }), new RegExp(`Building base[^]*Building app[^]*${first}`));
    await follow(git.sshUrl, '--folder', 'site', '--interval', '1h', '--build-node', 'h1');
    await git.run('cat >>../authorized_keys', `${(await fetchFollow(lab, 'h1', 'site'))?.deploy_key}\n`);
    await follow('--now');
    assert.equal(await runIn('app', 'cat /base /commit; echo $SWARM_COMMIT'), `base 1\n${first}\n${first}\n`);
    const tool = await runIn('tool', 'hostname; cat /conf/link');
    assert.match(tool, /\nbase 1\n$/);
    const second = await git.push('Describe the site', { 'site/README.md': 'A site' });
    await follow('--now');
    assert.equal(await runIn('app', 'cat /commit; echo $SWARM_COMMIT'), `${second}\n${second}\n`);
    assert.equal(await runIn('tool', 'hostname; cat /conf/link'), tool);
    assert.doesNotMatch(await lab.must('h1', ['docker', 'image', 'ls']), /acme-base/);
  });

  await t.test('a newer base image is listed, and --pull takes it', async () => {
    const listOutdated = () => cluster.swarm('image', 'outdated', 'site', '--format', '{{.Service}} {{.Image}}');
    assert.equal(await listOutdated(), '');
    await registry.push('os:1', '2', LOGINS);
    assert.equal(await listOutdated(), `site_app ${os}\nsite_tool ${os}\n`);
    await follow('--pull');
    assert.equal(await runIn('tool', 'cat /base'), 'base 2\n');
    assert.equal(await listOutdated(), '');
  });

  await t.test('BuildKit gets a sealed secret, and an image of a registry that only engines trust', async (inner) => {
    if ((await lab.exec('h1', ['docker', 'buildx', 'version'])).code !== 0) {
      const buildx = await available(inner, fetchBuildx());
      if (!buildx) return;
      await Promise.all(managers.map((host) => installBuildx(lab, host, buildx)));
    }
    await cluster.swarm('stack', 'env', 'set', '--stage', 'site', `NPM_TOKEN=${TOKEN}`);
    const step =
      'RUN --mount=type=secret,id=npm echo "token $(cat /run/secrets/npm)"; tr a-z A-Z </run/secrets/npm >/upper';
    const build = 'context: tool, network: none';
    await git.push(
      'Install private packages',
      inFolder({
        'compose.yaml': `${files['compose.yaml'].replace(build, `${build}, no_cache: true, secrets: [npm]`)}
secrets: { npm: { environment: NPM_TOKEN } }`,
        'tool/Dockerfile': `FROM ${base}\nCOPY --from=${withTokens}/os:1 /etc/passwd /users\n${step}`,
      }),
    );
    await follow('--now');
    assert.equal(await runIn('tool', 'cat /upper'), TOKEN.toUpperCase());
    const logs = [await follow('--log'), await planByHand()];
    for (const log of logs) assert.match(log, /token \$\{stored:NPM_TOKEN\}/);
    assert.match(await cluster.swarm('timeline'), /git \(Ana\) fetched NPM_TOKEN for a build of stack site/);
    const images = 'for id in $(docker image ls -q); do docker inspect $id; docker history --no-trunc $id; done';
    const elsewhere = [await lab.must('h1', ['sh', '-ec', images]), ...managers.map((host) => lab.log(host, 'swarmd'))];
    assert.ok(![...logs, ...elsewhere].join().includes(TOKEN), 'the token has leaked');
  });
  await follow('--stop');
}
