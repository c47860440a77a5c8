// Tier: main
// Promise: Work from a laptop or a pipeline
// Failure: the manager in use dies
/** A team's first day, from a machine that is no node: by ssh, and then with the workflow files of docs/guides/remote.md. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import { OLDEST_NODEJS } from '../../../host/nodejs-version.js';
import { must } from '../../../lib/assert.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { packageWith } from '../../lab/packages.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { chapters } from '../chapters.js';
import { assertShownIn, printedIn } from '../printed.js';

const SERVERS = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
const REPOSITORY = '/var/lib/shop';
/** Saves each command the wait for the manager that has died. */
const AT_SURVIVOR = 'export SWARM_HOST=ssh://root@h2';
const API = '--api 0.0.0.0:2376';

const DOCKERFILE = `FROM busybox
COPY version /www/
RUN cp /www/version /www/index.html
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-vv", "-h", "/www"]`;

/** Saves time: nothing waits for tasks of the manager that dies, nor watches new ones for seconds. */
const OVERRIDE = `services:
  web:
    build: {network: none}
    deploy:
      placement: {constraints: [node.hostname != h1]}
      update_config: {parallelism: 0, monitor: 1ms}`;

const printed = (mark: string, language?: string): string => printedIn('remote.md', mark, language);

type Variables = Record<string, string>;
interface Step {
  run?: string;
  env?: Variables;
}

/** Replaces the variables of a CI system, in GitHub's form and in GitLab's. */
function filledIn(variables: Variables, known: Variables): Variables {
  const valueOf = (_: string, github?: string, gitlab = ''): string => must(known[github ?? gitlab], github ?? gitlab);
  const pairs = Object.entries(variables).filter(([name]) => name.startsWith('SWARM_'));
  return Object.fromEntries(pairs.map(([name, text]) => [name, text.replace(/\$\{\{ (\S+) \}\}|\$(\w+)/g, valueOf)]));
}

test('laptop: a cluster, a deploy with builds and a rollback from another machine, and then from CI', async (t) => {
  const lab = await Lab.up({ name: `laptop-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  const ssh = await LabSsh.of(lab);
  await Promise.all([...SERVERS, LAPTOP].map((host) => makeBare(lab, host)));
  await Promise.all(SERVERS.map((host) => ssh.serve(host, { path: BARE_PATH })));
  const prefix = { npm_config_prefix: '/usr/local' };
  const user = { ...(await ssh.client(LAPTOP)), ...prefix };

  const shell = (script: string): string[] => ['bash', '-ec', `mkdir -p ${REPOSITORY}; cd ${REPOSITORY}\n${script}`];
  const type = (script: string, input?: string | Buffer): Promise<string> =>
    lab.must(LAPTOP, shell(script), { env: user, input });
  const served = async (): Promise<string> => (await lab.fetch(LAPTOP, 'http://h2:8080/')).trim();
  const tasks = (): Promise<string> => type(`${AT_SURVIVOR}; swarm stack ps --quiet shop`);
  const forgetBuilds = (): Promise<string> => type('docker image prune --all --force --filter label=swarm-ts.built');

  await type('mkdir web ci; cat >web/Dockerfile; echo 1 >web/version', DOCKERFILE);
  await type('cat >compose.yaml', printed('### 3. Add the files', 'yaml'));
  await type('cat >compose.override.yaml', OVERRIDE);
  await type('cat >ci/swarm-ts.tgz', await packageWith());
  await type('npm install -g ./ci/swarm-ts.tgz');

  await chapter('three hosts without swarm-ts become managers', async () => {
    await type(`swarm -H ssh://root@h1 init
      swarm -H ssh://root@h1 restart-daemon ${API}
      swarm -H ssh://root@h1 node add --role manager ${API} ssh://root@h2 ssh://root@h3
      swarm context create prod ssh://root@h1 ssh://root@h2 ssh://root@h3
      swarm context use prod`);
    const nodes = await type(`swarm node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'`);
    assert.match(nodes, /^(h[123] Ready (Leader|Reachable)\n){3}$/);
    assertShownIn('remote.md', '## From a laptop', await type('swarm node ls'));
  });

  await chapter('a deploy builds the image and sends it to the nodes', async () => {
    const said = await type('swarm stack deploy --build');
    assert.equal(said.match(/^Copied swarm\.internal\/shop\/web:[0-9a-f]+ to h[123]$/gm)?.length, 3, said);
    assert.equal(await served(), '1');
  });

  await chapter('the same files send nothing and restart nothing', async () => {
    const before = await tasks();
    assert.doesNotMatch(await type('swarm stack deploy --build'), /Copied/);
    assert.equal(await tasks(), before);
  });

  await chapter('an image of this machine can be pushed by itself', async () => {
    const said = await type('docker tag busybox tool:1; swarm image push --node h2 tool:1');
    assert.equal(said, 'Copied tool:1 to h2\n');
  });

  await chapter('a changed file reaches the tasks, whose logs can be followed', async () => {
    const result = await type(`echo 2 >web/version; ${printed('## Scripts and coding agents')}`);
    assertShownIn('remote.md', '## Scripts and coding agents', result);
    const variables = Object.entries(user).map((pair) => pair.join('='));
    const logs = lab.start(LAPTOP, ['env', ...variables, 'swarm', 'stack', 'logs', '--follow', '--tail', '0', 'shop']);
    let lines = '';
    logs.stderr?.on('data', (piece: Buffer) => (lines += piece.toString())); // where httpd writes
    await until('the logs show a request', async () => {
      assert.deepEqual([await served(), logs.exitCode], ['2', null], lines);
      return lines.includes('response:200');
    });
    logs.kill();
  });

  await chapter('the manager in use dies, and the next command rolls back', async () => {
    assert.equal(await type(`swarm node inspect --format '{{.Description.Hostname}}' self`), 'h1\n');
    await lab.powerOff('h1');
    await type('swarm stack rollback shop');
    assert.equal(await served(), '1');
  });

  let credentials = '';
  /** A runner has no key for ssh, no context, and no cache of builds. */
  const runJob = async (steps: readonly Step[]): Promise<void> => {
    await forgetBuilds();
    for (const { run, env } of steps)
      if (run) await lab.must(LAPTOP, shell(run), { env: { HOME: '/var/lib/runner', ...prefix, ...env } });
  };

  await chapter('the workflow for GitHub deploys a change, with the role deploy', async () => {
    credentials = (await type(`${AT_SURVIVOR}; ${printed('### 2. Make the credentials')}`)).trim();
    await type('echo 3 >web/version');
    const { jobs } = parse(printed('### GitHub Actions', 'yaml')) as { jobs: { deploy: { steps: Step[] } } };
    const known = { 'secrets.SWARM_CREDENTIALS': credentials, 'github.actor': 'ana', 'github.sha': 'c0ffee' };
    await runJob(jobs.deploy.steps.map(({ env = {}, ...step }) => ({ ...step, env: filledIn(env, known) })));
    assert.equal(await served(), '3');
    assert.match(await type(`${AT_SURVIVOR}; swarm stack history shop`), /ci \(ana at c0ffee\)/);
  });

  await chapter('the one for GitLab builds the same files without a cache, and restarts nothing', async () => {
    const before = await tasks();
    await type('touch web/version');
    const { deploy } = parse(printed('### GitLab', 'yaml')) as {
      deploy: { image: string; variables: Variables; script: string[] };
    };
    assert.ok(Number(/^node:(\d+)/.exec(deploy.image)?.[1]) >= OLDEST_NODEJS, deploy.image);
    const known = { GITLAB_USER_LOGIN: 'ana', CI_COMMIT_SHORT_SHA: 'decade' };
    const env = { SWARM_CREDENTIALS: credentials, ...filledIn(deploy.variables, known) };
    await runJob(deploy.script.map((run) => ({ run, env })));
    assert.equal(await tasks(), before);
  });

  await chapter('that role can neither deploy another stack nor send any other image', async () => {
    for (const command of ['swarm stack deploy --build other', 'swarm image push busybox']) {
      const { code, stderr } = await lab.exec(LAPTOP, shell(command), { env: { SWARM_CREDENTIALS: credentials } });
      assert.equal(code, 1, command);
      assert.match(
        stderr,
        /ci may change only the stack shop, and not the (network other_default|service other_web|image busybox)/,
      );
      assert.doesNotMatch(stderr, /Building/);
    }
  });
});
