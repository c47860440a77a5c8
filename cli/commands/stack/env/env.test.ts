// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { teamSwarm } from '../../../testing/checkout.js';

const PLANTED = 'pl4nted';
const SHOP = {
  'compose.yaml': `
services:
  web:
    image: web:\${TAG}
    environment:
      - DATABASE_URL=postgres://shop:\${DB_PASSWORD}@db/shop
      - LOG=\${LOG:-info}
      - SESSION_KEY
  db:
    image: db:1
    command: db --requirepass \${DB_PASSWORD}
`,
};
const DOTENV = `TAG=1\nDB_PASSWORD=${PLANTED}\nSESSION_KEY=${PLANTED}-key\n`;
const NO_CHANGE = /Stack shop: \d+ unchanged\n/;
const one = (keys: string, top = '') => ({ 'compose.yaml': `services:\n  web: {image: "web:1", ${keys}}\n${top}` });

test('after an import, CI and a laptop with another .env plan no change, and nothing shows a value', async (t) => {
  const { run, folder, containerOf, transcript } = await teamSwarm(t);
  const ana = folder({ ...SHOP, '.env': DOTENV });
  await ana('deploy shop');
  const before = containerOf('shop_web');
  const preview = await ana('env import --dry-run shop');
  assert.match(preview, /DATABASE_URL: .*shop:\(hidden\)@.* -> .*stored:DB_PASSWORD/);
  assert.doesNotMatch(preview, /stored\.SESSION_KEY/);
  assert.doesNotMatch(await ana('env ls shop'), /TAG/);
  assert.match(await ana('env import shop'), /Plain, and not sealed: TAG\./);
  assert.deepEqual(containerOf('shop_web').env, before.env);
  assert.deepEqual(containerOf('shop_db').args, ['db', '--requirepass', PLANTED]);
  const ofCi = await folder(SHOP)('plan shop');
  assert.match(ofCi, NO_CHANGE);
  assert.doesNotMatch(ofCi, /was deployed with/);
  const ofBob = await folder({ ...SHOP, '.env': 'DB_PASSWORD=dev\nLOG=debug\n' })('plan shop');
  assert.match(ofBob, NO_CHANGE);
  assert.match(ofBob, /variables from the cluster\n.*\.env differs from the stored variables in DB_PASSWORD, LOG/s);
  assert.match(await ana('env ls shop'), /DB_PASSWORD +\(sealed\) +1 .* ana +db, web\n.*\nTAG +1 /);
  await ana('diff shop 1');
  for (const line of [
    'service inspect -f "{{json .Spec}}" shop_web shop_db',
    'service history --no-trunc shop_db',
    'secret ls',
  ])
    transcript.push((await run(`swarm ${line}`)).out);
  assert.doesNotMatch(transcript.join(''), new RegExp(`${PLANTED}|^\\w+ +shop/`, 'm'));
  assert.match(await ana('diff --show-passwords shop 1'), new RegExp(PLANTED));
});

test('a change needs no checkout, restarts only its users, and is undone by a rollback', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const [ci, anywhere] = [folder(SHOP), folder({})];
  await folder({ ...SHOP, '.env': DOTENV })('env import shop');
  await ci('deploy shop');
  const db = containerOf('shop_db');
  const odd = `$a $$ \${stored:TAG} "b" 'c' {{.Task.ID}} #\n$& ü`;
  await folder({}, { readSecret: () => Promise.resolve(odd) })('env set shop SESSION_KEY');
  assert.equal(containerOf('shop_web').env.at(-1), `SESSION_KEY=${odd}`);
  assert.match(await anywhere('history shop'), /Set SESSION_KEY/);
  assert.match(await anywhere('rollback shop'), /stored\.SESSION_KEY: version 2 -> version 1/);
  assert.equal(containerOf('shop_web').env.at(-1), `SESSION_KEY=${PLANTED}-key`);
  for (const [line, log] of [
    ['set shop LOG=debug', 'debug'],
    ['set shop LOG=', 'info'],
    ['set shop LOG=warn', 'warn'],
    ['rm shop LOG', 'info'],
  ]) {
    await anywhere(`env ${line}`);
    assert.equal(containerOf('shop_web').env[1], `LOG=${log}`);
    assert.match(await ci('plan shop'), NO_CHANGE, line);
  }
  assert.match(await anywhere('env rm shop DB_PASSWORD', 1), /needs the stored variable DB_PASSWORD/);
  await anywhere('env set --stage shop DB_PASSWORD=next TAG=2');
  await anywhere('rollback shop 1');
  assert.deepEqual(containerOf('shop_db'), db);
  assert.match(await anywhere('env ls shop'), /db \(pending\)/);
  await ci('deploy shop');
  assert.deepEqual([containerOf('shop_db').args[2], containerOf('shop_web').image], ['next', 'web:2']);
});

test('each env_file has its own variables, which `environment` overrides', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const files = { ...one('env_file: [.env, web.env, last.env], environment: {OWN: own}'), 'last.env': 'LAST=git' };
  const ana = folder({ ...files, '.env': 'PORT=1\nOWN=x\nLAST=x', 'web.env': 'PORT=2\nEMPTY=' });
  await ana('env import shop');
  await ana('env import shop web.env');
  await folder(files)('deploy shop');
  assert.deepEqual(containerOf('shop_web').env, ['EMPTY=', 'LAST=git', 'OWN=own', 'PORT=2']);
  await folder({})('env set shop NEW=n PORT=3 OWN=y LAST=y ./web.env:EMPTY=e');
  assert.deepEqual(containerOf('shop_web').env, ['EMPTY=e', 'LAST=git', 'NEW=n', 'OWN=own', 'PORT=2']);
  await folder({})('env rm shop web.env:PORT NEW');
  assert.deepEqual(containerOf('shop_web').env, ['EMPTY=e', 'LAST=git', 'OWN=own', 'PORT=3']);
  assert.match(await ana('plan shop'), NO_CHANGE);
});

test('a password is generated once, reaches secrets and configs, and outlives the stack', async (t) => {
  const { run, folder, containerOf } = await teamSwarm(t);
  const ci = folder(
    one(
      'secrets: [key], configs: [ini]',
      'secrets: {key: {environment: KEY}}\nconfigs: {ini: {content: "key=${KEY}"}}',
    ),
  );
  await Promise.all([1, 2, 3].map(() => ci('env set --generate shop KEY')));
  await ci('deploy shop');
  const { files } = containerOf('shop_web');
  assert.match(files.join(' '), /^([A-Za-z0-9]{64}) key=\1$/);
  const foreign = one('secrets: [key]', 'secrets: {key: {external: true, name: shop_key}}');
  assert.match(await folder(foreign)('deploy blog', 1), /made from the stored variable KEY/);
  assert.equal((await run('swarm secret rm shop/KEY.v1')).code, 1);
  await run('swarm service rm shop_web');
  assert.match(await ci('env set --generate shop KEY'), /Unchanged: KEY/);
  await ci('deploy shop');
  assert.deepEqual(containerOf('shop_web').files, files);
  assert.match(await ci('env ls shop'), /KEY +\(sealed\) +1 /);
  await folder({})('env set shop KEY=new');
  assert.deepEqual(containerOf('shop_web').files, ['new', 'key=new']);
  await ci('rm --purge shop');
  assert.match(await ci('env ls shop'), /KEY/);
});

test('a sealed variable in another key is refused with its place', async (t) => {
  const { folder } = await teamSwarm(t);
  await folder({})('env set shop A=80');
  for (const keys of [
    'ports: ["${A}:80"]',
    'labels: {environment: "${A}"}',
    'environment: ["X${A}=1"]',
    'label_file: l.env',
  ])
    assert.match(
      await folder({ ...one(keys), 'l.env': 'l=${A}' })('plan shop', 1),
      /compose\.yaml:2:\d+: .*A is sealed/m,
      keys,
    );
  const files = one('labels: {key: "${API_KEY}"}');
  assert.match(await folder(files)('env set shop API_KEY=k'), /Warning: API_KEY is sealed/);
});

test('an import reads line ends of Windows, and stops at a doubt without quoting it', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const clean = `export A=1\nPEM="x\ny"\nB='p$w' # note\n`;
  const imported = (text: string, code = 0) => folder({ '.env': text })('env import shop', code);
  await imported(clean.replaceAll('\n', '\r\n'));
  assert.match(await imported(clean), /^Unchanged: A, PEM,? (and )?B/m);
  await folder(one('env_file: .env'))('deploy shop');
  assert.deepEqual(containerOf('shop_web').env, ['A=1', 'B=p$w', 'PEM=x\ny']);
  for (const line of [`C=x$${PLANTED}`, `${PLANTED} x`, `C="x"${PLANTED}`]) {
    const text = await imported(`A=2\n${line}`, 1);
    assert.ok(text.includes('.env:2: ') && !text.includes(PLANTED), text);
  }
  assert.equal(containerOf('shop_web').env[0], 'A=1');
});

test('a deploy without the .env blanks no running value', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const cases = [
    one('environment: {A: "${KEY}"}'),
    one('environment: [KEY]'),
    one('environment: ["A=x://u:${KEY}@db"]'),
    one('environment: {A: "${KEY:-}"}'),
    one('environment: {A: "${KEY:-changeme}"}'),
    one('command: "run --key=${KEY}"'),
    one('command: "run ${KEY:-changeme}"'),
    one('labels: ["a.b=${KEY}"]'),
    one('env_file: [{path: .env, required: false}]'),
    { ...one('env_file: [{path: git.env}]'), 'git.env': 'A=${KEY}' },
    one('configs: [ini]', 'configs: {ini: {content: "key=${KEY}"}}'),
  ];
  for (const files of cases) {
    await folder({ ...files, '.env': 'KEY=k' })('deploy shop');
    const before = containerOf('shop_web');
    assert.match(await folder(files)('deploy shop', 1), /would lose values .*\n.*(KEY is not set|\.env is missing)/);
    assert.deepEqual(containerOf('shop_web'), before);
  }
  const files = one('environment: {A: "${KEY}", B: "${PORT:-80}"}');
  await folder({ ...files, '.env': 'KEY=k\nPORT=81' })('deploy shop');
  await folder({ ...files, '.env': 'KEY=' })('plan shop');
});

test('a new password of a database is a question, but the same one from another source is not', async (t) => {
  const { run, folder, containerOf } = await teamSwarm(t);
  const files = {
    'compose.yaml': `services:
  db: {image: "postgres:15", environment: {POSTGRES_PASSWORD: "\${PW}"}, volumes: ["db:/var/lib/postgresql/data"]}
  app: {image: "app:1", environment: {POSTGRES_PASSWORD: "\${PW}"}, volumes: ["html:/var/www/html"]}
volumes: {db: {}, html: {}}`,
    '.env': `PW=${PLANTED}`,
  };
  const ana = folder(files);
  await ana('deploy shop');
  await ana('env import shop');
  const question = /shop_db gets a new POSTGRES_PASSWORD, and the swarm cannot try it.*--accept database-password/;
  for (const line of ['env set shop PW=b', 'deploy --set-env PW=b shop']) {
    const refusal = await ana(line, 1);
    assert.match(refusal, question);
    assert.doesNotMatch(refusal, /shop_app gets/);
  }
  assert.match((await run('swarm service update --env-add POSTGRES_PASSWORD=b shop_db')).err, question);
  await ana('deploy shop');
  assert.deepEqual(containerOf('shop_db').env, [`POSTGRES_PASSWORD=${PLANTED}`]);
  const agreeing = { terminalSize: () => ({ columns: 80, rows: 24 }), readLine: () => Promise.resolve('y') };
  await folder(files, agreeing)('env set shop PW=b');
  assert.deepEqual(containerOf('shop_db').env, ['POSTGRES_PASSWORD=b']);
});

test('neither an import nor --generate costs a password by a slip', async (t) => {
  const { createDockerStack, folder, containerOf } = await teamSwarm(t);
  const files = one('env_file: .env');
  const ana = folder({ ...files, '.env': 'KEY="quoted"\nMODE=live', 'extra.env': 'NEW=1', 'dev.env': 'KEY=dev' });
  await createDockerStack();
  await ana('deploy shop');
  for (const place of [ana, folder({})])
    assert.match(await place('env set --generate shop KEY', 1), /a different value for KEY/);
  assert.match(await ana('env import shop', 1), /a different value for KEY.*--raw/);
  await ana('env import shop extra.env');
  assert.match(
    await ana('deploy shop', 1),
    /environment\.MODE of shop_web, since the stored variables of \.env lack it/,
  );
  await ana('env import --raw shop');
  await ana('deploy shop');
  await ana('env import shop dev.env', 1);
  await ana('env set shop KEY=');
  await ana('rollback shop');
  await ana('deploy shop');
  assert.deepEqual(containerOf('shop_web').env, ['KEY="quoted"', 'MODE=live', 'NEW=1']);
  await ana('env import --replace shop dev.env');
  assert.equal(containerOf('shop_web').env[0], 'KEY=dev');
});

test('a variable that the last deploy brought along can be set without it', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  await folder({})('env set shop OTHER=1');
  await folder({ ...one('environment: {A: "${PW}", URL: "${HOST}/${PW}"}'), '.env': 'PW=old\nHOST=db' })('deploy shop');
  assert.match(
    await folder({})('env set shop PW=new'),
    /URL changes only with the next deploy, since HOST is not stored/,
  );
  await folder({})('env set shop HOST=db');
  assert.deepEqual(containerOf('shop_web').env, ['A=new', 'URL=db/new']);
});

test('a pipeline gets past a failed release, and may edit beside a variable that it never had', async (t) => {
  const { folder } = await teamSwarm(t);
  for (const [at, tag] of ['bad', '1', '1'].entries()) {
    const ci = folder({
      'compose.yaml': `services: {web: {image: "web:${tag}", command: "run ${at} \${EXTRA} \${KEY}"}}`,
    });
    await ci('env set --generate shop KEY');
    await ci('deploy shop', Number(tag === 'bad'));
  }
});
