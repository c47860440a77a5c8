/** From a real folder and what the cluster answers to the mounts of specifications. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import { decideSharedVolumes } from '../../model/volume/default-sharing.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import { loadFiles, refusal } from '../testing/files.js';
import { createProjectRig } from '../testing/project-rig.js';

const SQLITE = 'SQLite format 3\0and its pages';

const withData = (name: string, is_seeded = false): ProjectVolume => ({ name, has_data: true, is_seeded });

test('project files: a folder with defaults binds its task at once if a node has written to it before', async (t) => {
  const { deploy, state } = createProjectRig(t, { 'conf/a': '1' });
  state.volumes = [withData('shop_project.conf', true)];
  const services = { web: 'volumes: [./conf:/c]' };
  assert.deepEqual((await deploy(services)).mounts, ['web /c volume shop_project.conf bound']);
  assert.equal((await deploy(services)).restarts, false);
});

test('project files: a read-only path is copied, a writable one is a volume, and an absolute one is on the node', async (t) => {
  const { deploy } = createProjectRig(t, {
    'html/a': '1',
    'nginx.conf': '1',
    'conf/b': '1',
    'empty/.gitkeep': '',
    '../common/c': '1',
  });
  const volumes = `./html:/a:ro, ./nginx.conf:/b, ./conf/:/c, ./data:/d, ./empty:/e, ../common:/f:ro, /srv/x:/g, "\${PWD}/html:/h:ro"`;
  const { mounts, warnings } = await deploy({ web: `volumes: [${volumes}]` });
  assert.deepEqual(mounts, [
    'web /a copy ./html',
    'web /f copy ../common',
    'web /h copy ./html',
    'web /b volume shop_project.nginx.conf nginx.conf',
    'web /c volume shop_project.conf',
    'web /d volume shop_project.data data',
    'web /e volume shop_project.empty data',
    'web /g bind /srv/x',
  ]);
  assert.equal(warnings, '');
});

test('project files: an edit or a mode restarts, and another time or .git does not', async (t) => {
  const { deploy, write, folder } = createProjectRig(t, { 'html/a': '1' });
  const restarts = async () => (await deploy({ web: 'volumes: [.:/app:ro]' })).restarts;
  await restarts();
  write({ 'html/a': '1', '.git/HEAD': 'x', 'html/.DS_Store': 'x' });
  assert.equal(await restarts(), false);
  write({ 'html/a': '2' });
  assert.equal(await restarts(), true);
  fs.chmodSync(join(folder, 'html/a'), 0o700);
  assert.equal(await restarts(), true);
});

test('project files: services see each other in nested folders, and a volume stays when its parent is mounted later', async (t) => {
  const { deploy, state } = createProjectRig(t, { 'app/code': '1', 'app/uploads/dev.jpg': '1' });
  const nested = await deploy({
    app: 'volumes: [./app:/app]',
    web: 'volumes: [./app/uploads:/files:ro]',
    all: 'volumes: [.:/all:ro]',
  });
  assert.deepEqual(nested.mounts, [
    'all /all copy .',
    'all /all/app volume shop_project.app ro bound',
    'app /app volume shop_project.app bound',
    'web /files volume shop_project.app uploads ro bound',
  ]);
  [state.specs, state.volumes] = [[], [withData('shop_project.app--uploads')]];
  const later = await deploy({ app: 'volumes: [./app:/app]', web: 'volumes: [./app/uploads:/files:ro]' });
  assert.deepEqual(later.mounts, [
    'app /app volume shop_project.app',
    'app /app/uploads volume shop_project.app--uploads data',
    'web /files volume shop_project.app--uploads ro data',
  ]);
  assert.deepEqual(later.sent, ['code', 'uploads']);
});

test("project files: a laptop's data never goes into a data folder, and restarts nothing", async (t) => {
  const { deploy, write, state } = createProjectRig(t);
  const stack = { db: 'volumes: [./data:/data]' };
  await deploy(stack);
  state.volumes = [withData('shop_project.data')];
  write({ 'data/users.json': 'test users' });
  const again = await deploy(stack);
  assert.deepEqual([again.restarts, again.sent], [false, []]);
  assert.match(again.warnings, /^\.\/data is not sent, since its volume shop_project\.data holds data/);
  state.specs = []; // "stack rm"
  assert.deepEqual((await deploy(stack)).sent, []);
  write({ '.swarmignore': 'data/' });
  assert.equal((await deploy(stack)).warnings, '');
});

test('project files: a folder that no task has written to gets the first files of the project', async (t) => {
  const { deploy, write } = createProjectRig(t, { 'plugins/': '' });
  await deploy({ app: 'volumes: [./plugins:/plugins]' });
  write({ 'plugins/first.js': '1' });
  const { sent, mounts } = await deploy({ app: 'volumes: [./plugins:/plugins]' });
  assert.deepEqual([sent, mounts], [['first.js'], ['app /plugins volume shop_project.plugins']]);
});

test('project files: a database is never sent into a volume, and the plan says how to bring it', async (t) => {
  const { deploy, write } = createProjectRig(t, {
    'pg/PG_VERSION': '16',
    'pg/base/1': 'x',
    'git/app.ini': '1',
    'git/db/git.db': SQLITE,
    'one.db': SQLITE,
  });
  const stack = { a: 'volumes: [./pg:/a, ./git:/b, ./one.db:/c]' };
  const first = await deploy(stack);
  assert.deepEqual(first.sent, []);
  assert.deepEqual(first.mounts.at(-1), 'a /c volume shop_project.one.db one.db data');
  assert.match(
    first.warnings,
    /\.\/pg is not sent.* PostgreSQL.*"tar -cf - -C \.\/pg \. \| swarm volume cp - NODE:shop_project\.pg"/,
  );
  assert.match(first.warnings, /To send the other files, list git\/db\/git\.db in \.swarmignore/);
  write({ '.swarmignore': 'git/db/git.db', 'git/db/git.db-wal': 'x' });
  assert.deepEqual((await deploy(stack)).sent, ['app.ini', 'db']);
  write({ 'git/later.db': SQLITE, 'git/later.db-shm': 'x' });
  const later = await deploy(stack);
  assert.equal(later.restarts, false);
  assert.match(later.warnings, /\.\/git\/later\.db is not sent: it is a database of SQLite/);
  assert.deepEqual((await deploy({ reader: 'volumes: [./git/later.db:/c:ro]' })).sent, ['later.db']);
});

test('project files: read-only folders that do not exist get one warning, once', async (t) => {
  const { deploy } = createProjectRig(t);
  const stack = { web: 'volumes: [./mibs:/mibs:ro, ./modules:/modules:ro]' };
  assert.equal((await deploy(stack)).warnings, './mibs, ./modules do not exist, so tasks get empty folders');
  assert.equal((await deploy(stack)).warnings, '');
});

test('project files: a checkout that lacks a folder keeps the files of the last deploy', async (t) => {
  const { deploy, folder } = createProjectRig(t, { 'certs/key': '1', 'conf/a': '1' });
  const stack = { web: 'volumes: [./certs:/certs:ro, ./conf:/conf]' };
  await deploy(stack);
  for (const name of ['certs', 'conf']) fs.rmSync(join(folder, name), { recursive: true });
  const { restarts, warnings } = await deploy(stack);
  assert.equal(restarts, false);
  assert.equal(warnings.match(/does not exist on this machine, so tasks keep/g)?.length, 2);
});

test('project files: a path that a node has stays its path, also while it is down and from another checkout', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'data/a': '1' });
  const stack = { db: 'volumes: [./data:/data]' };
  state.onH1 = [join(folder, 'data')];
  assert.deepEqual(await deploy(stack, '', false), {
    restarts: true,
    staying: [`./data: stays ${folder}/data on h1`],
    warnings: '',
    mounts: ['db /data bind $PWD/data'],
    sent: [],
  });
  assert.deepEqual((await deploy(stack, '', false)).staying, []);
  state.isH1Down = true;
  assert.equal((await deploy(stack)).restarts, false);

  const laptop = createProjectRig(t, { 'data/a': 'development' });
  Object.assign(laptop.state, state, { isH1Down: false });
  const { restarts, warnings } = await laptop.deploy(stack);
  assert.equal(restarts, false);
  assert.match(warnings, /^\.\/data is not sent: tasks mount \S+\/shop\/data on h1/);
});

test('project files: a path that was sent stays sent when a node gets it', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'html/a': '1' });
  const stack = { web: 'volumes: [./html:/html:ro, ./data:/data]' };
  await deploy(stack);
  state.onH1 = [join(folder, 'html'), join(folder, 'data')];
  assert.equal((await deploy(stack, '', false)).restarts, false);
});

test('project files: a reader that cannot run on the node with the path gets a copy, as does the role deploy', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'html/a': '1' });
  state.onH1 = [join(folder, 'html')];
  const kindWith = async (keys: string, isRemote = false) => {
    state.specs = [];
    return (await deploy({ web: `volumes: [./html:/html:ro], deploy: {${keys}}` }, '', isRemote)).mounts[0]?.split(
      ' ',
    )[2];
  };
  assert.equal(await kindWith('replicas: 2'), 'bind');
  assert.equal(await kindWith('mode: global'), 'copy');
  assert.equal(await kindWith('placement: {constraints: [node.hostname == h2]}'), 'copy');
  state.isH1Down = true; // as when its swarmd runs in a container
  assert.equal(await kindWith('replicas: 2'), 'bind');
  state.isDeployRole = true;
  assert.equal(await kindWith('replicas: 2', true), 'copy');
});

test('project files: x-folder gives a folder the keys of volumes, and waits for the data of a host', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'data/a': '1' });
  const stack = { db: 'volumes: [./data:/data]' };
  const top = 'volumes: {data: {x-folder: ./data, x-backup: {to: s3, method: stop}}}';
  state.onH1 = [join(folder, 'data')];
  await deploy(stack);
  await assert.rejects(deploy(stack, top), /\/data on h1\. To copy it, run "swarm stack deploy --convert-folders"/);
  state.volumes = [withData('shop_project.data')];
  const { mounts, sent } = await deploy(stack, top);
  assert.deepEqual([mounts, sent], [['db /data volume shop_project.data data'], []]);
  assert.deepEqual(
    state.specs[0]?.volumes.map(({ source, backup }) => [source, backup?.target]),
    [['shop_project.data', 's3']],
  );
  assert.deepEqual((await deploy(stack)).mounts, mounts);
});

test('project files: an x-folder above the mounts, or of a file, waits for the data of a host too', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'state/db/a': '1', 'acme.json': '1' });
  const stack = { db: 'volumes: [./state/db:/db, ./acme.json:/acme.json]' };
  state.onH1 = [join(folder, 'state/db'), join(folder, 'acme.json')];
  await deploy(stack);
  await assert.rejects(deploy(stack, 'volumes: {a: {x-folder: ./state}}'), /\/shop\/state on h1/);
  await assert.rejects(deploy(stack, 'volumes: {a: {x-folder: ./acme.json}}'), /\/shop\/acme\.json on h1/);
});

const CONVERT = { convertFolders: true };

test('project files: a conversion sends settings and what is --editable, and later deploys keep its layout', async (t) => {
  const files = { 'conf/site': '1', 'src/a.php': '1', 'up/b.php': '1', 'acme.json': '1', '../disk/row': '1' };
  const { deploy, state, folder } = createProjectRig(t, files);
  fs.symlinkSync('../disk', join(folder, 'db'));
  const paths = ['conf', 'src', 'up', 'acme.json', 'db'];
  state.onH1 = paths.map((path) => join(folder, path));
  const stack = { app: `volumes: [${paths.map((path) => `./${path}:/${path}`).join(', ')}]` };
  await assert.rejects(deploy(stack, '', false, { ...CONVERT, editable: ['scr'] }), /--editable/);
  const { sent, warnings } = await deploy(stack, '', false, { ...CONVERT, editable: ['src/'] });
  assert.deepEqual(sent, ['site', 'a.php']);
  assert.match(warnings, /send nothing to the data in \.\/acme\.json, \.\/db, \.\/up\./);
  state.volumes = paths.map((path) => withData(`shop_project.${path}`));
  assert.equal((await deploy(stack)).restarts, false);
  assert.deepEqual((await deploy(stack, '', true, { editable: ['up'] })).sent.sort(), ['a.php', 'b.php', 'site']);
});

const SPREAD = 'placement: {max_replicas_per_node: 1}';

test('project files: a conversion says which paths stay on their host, and keeps nested ones together', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'media/new/a': '1', 'up/a': '1', '.swarmignore': 'media' });
  state.onH1 = ['media', 'media/new', 'up'].map((path) => join(folder, path));
  const stack = {
    a: 'volumes: [./media:/m:ro, ./media/new:/n]',
    b: `volumes: [./up:/u], deploy: {replicas: 2, ${SPREAD}}`,
  };
  await deploy(stack, '', false);
  const { restarts, warnings } = await deploy(stack, '', false, CONVERT);
  assert.equal(restarts, false);
  assert.match(warnings, /^\.\/up stays on its host.*x-shared.*\n\.\/media stays on its host.*\.swarmignore lists it$/);
  const shared = await deploy(stack, 'volumes: {up: {x-folder: ./up, x-shared: true}}', false, CONVERT);
  assert.match(shared.warnings, /^h1 copies \.\/up /);
});

test('project files: a conversion needs no x-shared for replicas that will share their data by default', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'up/a': '1' });
  state.onH1 = [join(folder, 'up')];
  const stack = { b: 'volumes: [./up:/u], deploy: {replicas: 2}' };
  await deploy(stack, '', false);
  const declared = 'volumes: {up: {x-folder: ./up}}';
  await assert.rejects(deploy(stack, declared, false, { ...CONVERT, editable: ['up'] }), /x-shared: true/);
  const copies = deploy(stack, 'volumes: {up: {x-folder: ./up, x-shared: false}}', false, CONVERT);
  await assert.rejects(copies, /would start without its data/);
  assert.match((await deploy(stack, '', false, CONVERT)).warnings, /^h1 copies \.\/up /);
  assert.deepEqual(
    decideSharedVolumes(state.specs[0]!, undefined, () => []),
    ['shop_project.up'],
  );
});

test('project files: a conversion counts `scale` as replicas', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'up/a': '1' });
  state.onH1 = [join(folder, 'up')];
  const stack = { b: `volumes: [./up:/u], scale: 2, deploy: {${SPREAD}}` };
  await deploy(stack, '', false);
  assert.match((await deploy(stack, '', false, CONVERT)).warnings, /^\.\/up stays on its host.*x-shared/);
});

test('project files: a conversion replaces only what a failed one has left, and no deploy starts on that', async (t) => {
  const { deploy, state, folder } = createProjectRig(t, { 'data/a': '1' });
  const stack = { db: 'volumes: [./data:/data]' };
  state.onH1 = [join(folder, 'data')];
  state.unrecorded = [withData('shop_project.data')];
  await assert.rejects(deploy(stack, '', false, CONVERT), /has data already/);
  state.revisions = [{ conversion: { folders: [{ volume: 'shop_project.data' }] } }];
  await assert.rejects(deploy(stack, 'volumes: {a: {x-folder: ./data}}'), { code: 'PROJECT_FOLDER_ON_HOST' });
  assert.match((await deploy(stack, '', false, CONVERT)).warnings, /^h1 copies \.\/data /);
});

test('project files: an x-folder within a volume does not hide its data', async (t) => {
  const { deploy, state } = createProjectRig(t);
  const [stack, top] = [{ app: 'volumes: [./data:/data]' }, 'volumes: {db: {x-folder: ./data/db}}'];
  await deploy(stack);
  state.volumes = [withData('shop_project.data')];
  await assert.rejects(deploy(stack, top), { code: 'PROJECT_FOLDER_IN_VOLUME' });
  state.volumes.push(withData('shop_project.data--db'));
  assert.equal((await deploy(stack, top)).mounts[1], 'app /data/db volume shop_project.data--db data');
});

test('project files: the plan names the data that the volume of an x-folder does not hold', async (t) => {
  const { deploy, state, folder } = createProjectRig(t);
  const stack = { app: 'volumes: [./state/db:/db, ./media:/media]' };
  state.onH1 = [join(folder, 'media')];
  await deploy(stack, '', false);
  const { warnings } = await deploy(stack, 'volumes: {a: {x-folder: ./state}, b: {x-folder: ./media/raw}}', false);
  assert.match(warnings, /\.\/state\/db stays the volume shop_project\.state--db, so the keys of volumes\.a do not/);
  assert.match(warnings, /tasks that mount \.\/media keep using the host's \.\/media\/raw/);
});

test('project files: an x-folder that nothing mounts, or that two volumes name, is reported', () => {
  const load = (volumes: string) =>
    loadFiles({ 'a.yml': `services: {db: {image: b, volumes: [./data:/d]}}\nvolumes: {${volumes}}` });
  assert.match(load('a: {x-folder: ./date}').warnings.join(), /no service mounts \.\/date/);
  assert.match(
    refusal(() => load('a: {x-folder: ./data}, b: {x-folder: data/}')),
    /volumes\.a has the same path/,
  );
  assert.match(
    refusal(() => load('a: {x-folder: ./data, driver: nfs}')),
    /has no driver/,
  );
});

test('project files: links are sent as links, and a mounted one must stay in the project', async (t) => {
  const { deploy, folder, home } = createProjectRig(t, { 'real/a': '1', '../private/key': 'secret' });
  fs.symlinkSync('../../private', join(folder, 'real/out'));
  fs.symlinkSync('real', join(folder, 'current'));
  fs.symlinkSync(join(home, 'private'), join(folder, 'leaving'));
  assert.deepEqual((await deploy({ web: 'volumes: [./current:/a:ro]' })).sent, ['a', 'out']);
  for (const path of ['./leaving', './leaving/key', './real/out/key'])
    await assert.rejects(deploy({ web: `volumes: [${path}:/a:ro]` }), { code: 'PROJECT_LINK_LEAVES' });
});

test('project files: past the limit the plan refuses, and .swarmignore helps, however it was saved', async (t) => {
  const { deploy, write, folder } = createProjectRig(t, { 'site/a': '1', 'site/Video.mp4': '' });
  fs.truncateSync(join(folder, 'site/Video.mp4'), limits.fileset_bytes_max);
  const stack = { web: 'volumes: [./site:/site:ro]' };
  await assert.rejects(deploy(stack), /\.\/site has more than 100 ?MiB.*\.swarmignore/);
  const rules = '# large\r\n*.mp4\r\n';
  for (const saved of [rules, `\uFEFF${rules}`]) {
    write({ '.swarmignore': saved });
    assert.deepEqual((await deploy(stack)).sent, ['a']);
  }
});

test('project files: a top-level x-backup finds the folder of PostgreSQL, and x-folder can opt out', async (t) => {
  const { deploy, state } = createProjectRig(t, {});
  const db = '  db: {image: "postgres:17", volumes: [./pgdata:/var/lib/postgresql/data, ./cache:/cache]}';
  await deploy({}, `${db}\nx-backup: {to: s3}\nvolumes: {cache: {x-folder: ./cache, x-backup: false}}`);
  const { volumes = [], stack_backup } = state.specs[0] ?? {};
  assert.deepEqual(
    volumes.map(({ source, backup }) => [source, backup?.method]),
    [['shop_project.pgdata', 'postgres']],
  );
  assert.deepEqual(stack_backup?.excluded, ['shop_project.cache']);
});

test('project files: what is ignored, or missing from an empty folder, deletes nothing until "!" names it', async (t) => {
  const lacking = ['w/tls.key', 'w/.env', 'w/build/1.js', 'w/up/2026/photo', 'w/deep/local', 'w/gone'];
  const files = Object.fromEntries(
    [...lacking, 'w/a', 'w/big', 'w/deep/b', 'w/up/.gitkeep'].map((path) => [path, '1']),
  );
  const rules = { '../.git/': '', '../.gitignore': '\uFEFF*.key\r\n/shop/w/build/\r\n', 'w/deep/.gitignore': 'local' };
  const { deploy, write, folder } = createProjectRig(t, { ...files, ...rules });
  const app = { app: 'volumes: [./w:/w]' };
  assert.match(
    (await deploy(app)).warnings,
    /git ignores.*: \.env, tls\.key, build\/1\.js, deep\/local\. .*"\/w\/\.env"/,
  );
  assert.equal((await deploy(app)).warnings, '');

  for (const path of [...lacking, 'w/up/2026']) fs.rmSync(join(folder, path), { recursive: true });
  write({ '.swarmignore': 'big' });
  const left = async () => {
    const { sent } = await deploy(app);
    return [...lacking, 'w/big'].filter((path) => sent.includes(path.slice(2))).join(' ');
  };
  assert.equal(await left(), 'w/tls.key w/.env w/build/1.js w/up/2026/photo w/deep/local w/big');
  const again = await deploy(app);
  assert.deepEqual([again.restarts, /"!\/w\/\.env"/.test(again.warnings)], [false, true]);
  write({ '.swarmignore': '!/w/.env\n!/w/build\n!photo' });
  assert.equal(await left(), 'w/tls.key w/deep/local w/big');
});

test('project files: a read-only folder keeps a key that a clone lacks, but no old build and nothing left out', async (t) => {
  const { deploy, write, folder } = createProjectRig(t, {
    '.gitignore': '*.key\ndist/',
    'r/tls/defaults.env': '1',
    'r/tls/a.key': '1',
    'r/dist/1.js': '1',
    'r/.env': '1',
  });
  const app = { app: 'volumes: ["./r:/r:ro"]' };
  await deploy(app);
  for (const path of ['r/tls/a.key', 'r/dist/1.js']) fs.rmSync(join(folder, path));
  write({ 'r/dist/2.js': '2', '.swarmignore': '.env' });
  assert.deepEqual((await deploy(app)).sent, ['dist', 'dist/2.js', 'tls', 'tls/a.key', 'tls/defaults.env']);
});
