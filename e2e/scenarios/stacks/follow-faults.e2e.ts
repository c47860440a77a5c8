// Tier: rest
/** A followed branch whose server, files or builds go wrong. h1 manages, h2 builds, and h3 has the repository. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { condaProgram } from '../../images/conda.js';
import { installBuildx } from '../../lab/buildx.js';
import { LabGitServer } from '../../lab/git-server.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';
import { awaitCommit, createPage, fetchFollow, SHOP_FILES, SHOP_PORT } from './followed-shop.js';

const TOKEN = 'a/token:with@signs';
const PRIVATE = 'PRIVATE=only-on-the-manager';
const SLOW_STEP = 'sleep 777';

test('a followed branch reaches nothing outside its checkout, and says why it cannot be deployed', async (t) => {
  const cluster = await Cluster.up(t, 3, 2);
  const { lab } = cluster;
  const [git, chapter, write] = [await LabGitServer.start(lab, 'h3'), chapters(t), folder(t)];
  const follow = (...args: string[]) => cluster.trySwarm('stack', 'follow', 'shop', ...args);
  const expectFailure = async (expected: RegExp, ...args: string[]): Promise<string> => {
    const { code, stderr } = await follow(...(args.length > 0 ? args : ['--now']));
    assert.match(stderr, expected);
    assert.equal(code, 1);
    return stderr;
  };
  const expectPage = async (version: number, ...args: string[]): Promise<void> => {
    const { code, stderr } = await follow(...(args.length > 0 ? args : ['--now']));
    assert.equal(code, 0, stderr);
    assert.equal(await lab.fetch('h3', `http://${cluster.address('h1')}:${SHOP_PORT}/`), `version ${version}\n`);
  };
  /** Starts a build that does not end, and returns the CPU weight and the memory limit of its step on h2. */
  const startSlowBuild = async (subject: string): Promise<string[]> => {
    await git.push(subject, { 'app/build.sh': SLOW_STEP });
    await follow('--now', '--detach');
    await until('h2 runs the step', async () => (await lab.exec('h2', ['pgrep', '-fx', SLOW_STEP])).code === 0);
    const script = `cd /sys/fs/cgroup; for pair in cpu:cpu.shares memory:memory.limit_in_bytes :cpu.weight :memory.max; do
        path=$(grep -E "^[0-9]+:([^:]*,)?\${pair%:*}(,[^:]*)?:" /proc/$(pgrep -fx '${SLOW_STEP}')/cgroup | cut -d: -f3)
        [ -z "$path" ] || cat "./\${pair%:*}\${path%/buildkit/*}/\${pair#*:}" 2>/dev/null || :
      done`;
    return (await lab.must('h2', ['sh', '-c', script])).trim().split('\n');
  };
  const assertLimited = async ([weight, memory]: string[]): Promise<void> => {
    assert.ok(Number(weight) <= 2, `the weight is ${weight}`);
    const total = 1024 * parseInt(await lab.must('h2', ['sed', '-n', 's/^MemTotal: *//p', '/proc/meminfo']), 10);
    assert.ok(Number(memory) < total, `the memory limit is ${memory}`);
  };
  /** The flags with which a stack can read the repository by HTTPS. */
  const https: string[] = [];
  const awaitEndOfStep = () =>
    until('the step has ended', async () => (await lab.exec('h2', ['pgrep', '-fx', SLOW_STEP])).code !== 0);

  await chapter('HTTPS needs the token and the authority, and no answer has the token', async () => {
    await git.push('Open the shop', SHOP_FILES);
    const ca = write('ca.pem', await git.serveHttps(TOKEN));
    await expectFailure(/certificate/i, git.httpsUrl, '--interval', '1h', '--build-node', 'h2');
    await expectFailure(/Authentication failed/, '--ca-file', ca, '--token-file', write('token', 'wrong'));
    await expectFailure(/has no branch \$\(id\)/, '--branch', '$(id)', '--token-file', write('token', `${TOKEN}\r`));
    const words = printedIn('git.md', '## Use HTTPS with a token').trim().split(' ').slice(4);
    const args = words.map((word) =>
      word.startsWith('https:') ? git.httpsUrl : word === 'token.txt' ? write('token', TOKEN) : word,
    );
    await expectPage(1, ...args, '--ca-file', ca, '--interval', '1h', '--build-node', 'h2');
    https.push('--ca-file', ca, '--token-file', write('token', TOKEN));
    const shown =
      (await follow('--format', 'json')).stdout + (await cluster.swarm('timeline')) + lab.log('h1', 'swarmd');
    assert.doesNotMatch(shown, /with(@|%40)signs/);
  });

  await chapter('a revoked key shows in status, and the site stays', async () => {
    await follow(git.sshUrl, '--interval', '1h', '--build-node', 'h2');
    const key = (await fetchFollow(lab, 'h1'))?.deploy_key ?? '';
    await git.authorize(key);
    await expectPage(1);
    await git.authorize('');
    await expectFailure(/Permission denied/);
    assert.match((await cluster.trySwarm('status')).stdout, /the branch of stack shop cannot be fetched/);
    await git.authorize(key);
  });

  await chapter('a changed host key is refused, until a user pins its fingerprint', async () => {
    const fingerprint = await git.replaceHostKey();
    await git.push('Lower the price', createPage(2));
    assert.ok((await expectFailure(/does not have the host key SHA256:/)).includes(fingerprint));
    await expectFailure(/does not have the host key/, git.sshUrl, '--interval', '1h', '--build-node', 'h2');
    await expectFailure(/does not have the host key SHA256:other/, '--host-key', 'SHA256:other');
    // The stack was last deployed from the address for HTTPS, which has another path.
    const question = await expectFailure(/was deployed from the git repository/, '--host-key', fingerprint);
    await expectPage(2, '--approve', /--approve (\w+)/.exec(question)?.[1] ?? '');
  });

  await chapter('links and paths out of the checkout are refused, and so are rights beyond the role', async () => {
    await lab.must('h1', ['sh', '-c', `mkdir /var/lib/private; echo ${PRIVATE} >/var/lib/private/env`]);
    await git.run('ln -s /var/lib/private out');
    const refuses = async (settings: string, expected: RegExp): Promise<void> => {
      await git.push('Reach out', { 'compose.yaml': `${SHOP_FILES['compose.yaml']}\n  other: { ${settings} }` });
      assert.doesNotMatch(await expectFailure(expected), /only-on-the-manager/);
    };
    await refuses('image: busybox, env_file: out/env', /out\/env: a link leads out of the repository/);
    await refuses('image: busybox, volumes: ["./out:/out:ro"]', /a link leads out of the repository/);
    await refuses('build: out', /a link leads out of the repository/);
    await refuses('image: busybox, volumes: ["/var/lib/private:/out"]', /role deploy/);
    await refuses('image: "busybox:${DOCKER_HOST:?is not set}${PATH:?is not set}"', /is not set/);
    await git.run('mkdir links; ln -s /var/lib/private/env links/env');
    const other = "image: busybox, command: sleep 1d, init: true, volumes: ['./links:/links:ro']";
    await git.push('Mount a link', { 'compose.yaml': `${SHOP_FILES['compose.yaml']}\n  other: { ${other} }` });
    await expectPage(2);
    const script = 'readlink /links/env; cat /links/env 2>/dev/null || :';
    assert.equal(await cluster.swarm('exec', 'shop_other', 'sh', '-c', script), '/var/lib/private/env\n');
    await git.push('Stay inside', SHOP_FILES);
    await expectPage(1);
  });

  await chapter('a commit that would leave ./data behind waits for consent', async () => {
    await cluster.swarm('exec', 'shop_store', 'sh', '-c', 'echo an order >/data/orders');
    await git.push('Rename the folder', { 'compose.yaml': SHOP_FILES['compose.yaml'].replace('./data', './dta') });
    assert.doesNotMatch(await expectFailure(/waits for consent[^]*\.\/dta[^]*--approve \w{7}/), /--accept/);
    assert.match((await cluster.trySwarm('status')).stdout, /a commit of stack shop waits for consent/);
    await cluster.swarm('update', '--alert-delay', '1s');
    await until('an alert has the question', async () =>
      /shop waits for consent/.test(await cluster.swarm('timeline')),
    );
    await git.push('Keep the folder', SHOP_FILES);
    await expectPage(1);
    assert.equal(await cluster.swarm('exec', 'shop_store', 'cat', '/data/orders'), 'an order\n');
  });

  await chapter('a stored login pulls private images, for a build and for a service', async () => {
    const [registry, config] = [await Registry.start(lab, 'h3', { login: true }), '/var/lib/logins'];
    for (const host of ['h3', 'h1']) await registry.login(host, config);
    const [base, image] = [await registry.push('base:1', '1', config), await registry.push('tool:1', '2', config)];
    await git.push('Use private images', {
      'compose.yaml': `${SHOP_FILES['compose.yaml']}\n  tool: { image: '${image}', command: sleep 1d, init: true }`,
      'app/Dockerfile': SHOP_FILES['app/Dockerfile'].replace('busybox', base),
    });
    await expectFailure(/no basic auth credentials/);
    await lab.swarm('h1', ['stack', 'follow', 'shop', '--registry-auth', registry.addr], {
      env: { DOCKER_CONFIG: config },
    });
    assert.equal(await cluster.swarm('exec', 'shop_tool', 'sh', '-c', 'echo $VERSION'), '2\n');
    await git.push('Use public images', SHOP_FILES);
    await expectPage(1);
    assert.doesNotMatch(await cluster.swarm('stack', 'services', 'shop'), /shop_tool/);
  });

  await chapter('a build runs on its node within limits, and fails with its log if it is killed', async () => {
    await assertLimited(await startSlowBuild('Build for long'));
    await lab.must('h1', ['sh', '-c', 'kill -9 $(pgrep -f "stack deploy-[c]ommit")']);
    await until('the commit has failed', async () => (await fetchFollow(lab, 'h1'))?.state === 'failed');
    assert.match((await cluster.trySwarm('status')).stdout, /its process was killed[^]*\| .*RUN sh \/app\/build\.sh/);
    await awaitEndOfStep();
  });

  await t.test('BuildKit has the same limits from Docker Engine 23 on, and a pause ends its build', async (inner) => {
    const buildx = await available(inner, condaProgram('docker-buildx', '0.*'));
    if (!buildx) return;
    await installBuildx(lab, 'h1', buildx);
    const engine = await lab.must('h2', ['docker', 'version', '--format', '{{.Server.Version}}']);
    const [canLimit, found] = [parseInt(engine, 10) >= 23, await startSlowBuild('Build with BuildKit')];
    if (canLimit) await assertLimited(found);
    await follow('--pause');
    await awaitEndOfStep();
    await git.push('Build quickly', { ...createPage(3), 'app/build.sh': 'true' });
    await expectPage(3, '--resume');
    const { stdout: log } = await follow('--log');
    assert.match(log, /^#\d+ .*RUN sh \/app\/build\.sh/m);
    assert.doesNotMatch(log, /not trimmed|in place of/);
    assert.equal(log.includes('builds have no limits'), !canLimit);
  });

  await chapter('a slow build holds up neither another stack nor its own fix', async () => {
    await follow('--interval', '2s', '--detach');
    const slow = await git.push('Build for ever', {
      'app/build.sh': SLOW_STEP,
      'blog/compose.yaml': 'services: { web: { build: { context: ., network: none }, init: true } }',
      'blog/Dockerfile': 'FROM busybox\nRUN echo a post >/post\nCMD ["sleep", "1d"]',
    });
    const isStepRunning = async (): Promise<boolean> => (await lab.exec('h2', ['pgrep', '-fx', SLOW_STEP])).code === 0;
    await until('h2 runs the step', isStepRunning);
    await cluster.swarm('stack', 'follow', 'blog', git.httpsUrl, '--folder', 'blog', '--build-node', 'h2', ...https);
    assert.equal(await cluster.swarm('exec', 'blog_web', 'cat', '/post'), 'a post\n');
    assert.ok(await isStepRunning());
    await cluster.swarm('stack', 'follow', 'blog', '--stop');
    const fix = await git.push('End the build', { ...createPage(4), 'app/build.sh': 'true' });
    const { state, commits } = await awaitCommit(lab, 'h1', fix);
    assert.deepEqual([state, commits.find(({ id }) => id === slow)?.outcome], ['deployed', 'superseded']);
    await awaitEndOfStep();
  });

  await chapter('a stop says that it pauses, a push during it raises an alert, and the start deploys it', async () => {
    const { stderr } = await cluster.trySwarm('service', 'stop', 'shop_store');
    assert.match(stderr, /stack shop now deploys no commits of branch main, until its stopped services are started/);
    const files = SHOP_FILES['compose.yaml'].replace('replicas: 2,', 'replicas: 2, labels: ["mark=${MARK:-none}"],');
    const commit = await git.push('Add a label', { 'compose.yaml': files });
    await until('an alert has the commit', async () =>
      /a commit of stack shop is not deployed/.test(await cluster.swarm('timeline')),
    );
    await cluster.swarm('service', 'start', 'shop_store');
    assert.equal((await awaitCommit(lab, 'h1', commit)).state, 'deployed');
  });

  await chapter('a plain variable reaches the keys that only a deploy sets, without a push', async () => {
    await cluster.swarm('stack', 'env', 'set', '--plain', 'shop', 'MARK=new');
    assert.equal(await cluster.swarm('service', 'inspect', 'shop_web', '--format', '{{.Spec.Labels.mark}}'), 'new\n');
  });

  await chapter('a push to another folder does not roll a failed release out again', async () => {
    const broken = await git.push('Break the shop', { 'app/start.sh': 'exit 3' });
    assert.equal((await awaitCommit(lab, 'h1', broken)).commits[0]?.error_code, 'DEPLOY_FAILED');
    const other = await git.push('Describe the blog', { 'blog/README.md': 'A blog' });
    assert.equal((await awaitCommit(lab, 'h1', other)).commits[0]?.error_code, 'FOLLOW_RELEASE_FAILED');
  });

  await chapter('the leader builds in place of a lost node', async () => {
    await lab.kill('h2', 'swarmd');
    await git.push('Build elsewhere', { 'app/build.sh': 'echo built here; exit 1' });
    await expectFailure(/built here[^]*the leader builds in place of node h2/);
  });

  await chapter('ten commits of 50,000 files cost none of three managers an election', async () => {
    const managers = ['h1', 'h2', 'h3'];
    for (const host of ['h2', 'h3']) await lab.startSwarmd(host);
    await cluster.join('h3', await cluster.token('manager'));
    await cluster.swarm('node', 'promote', 'h2');
    await cluster.agreed(managers);
    const countElections = (): number =>
      managers.flatMap((host) => lab.log(host, 'swarmd', Infinity).match(/"msg":"leading"/g) ?? []).length;
    const elections = countElections();
    await git.run('for folder in $(seq 100); do mkdir -p notes/$folder; seq 500 | split -l 1 - notes/$folder/; done');
    for (let version = 10; version < 20; version++) {
      await git.push('Keep many notes', { ...SHOP_FILES, ...createPage(version) });
      await expectPage(version);
    }
    assert.equal(countElections(), elections);
  });
});
