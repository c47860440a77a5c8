import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { diffServiceSpecs } from '../words/differences.js';
import { maskDifferences, maskSpec, maskPasswords } from './passwords.js';

const specOf = (container_spec: object) => makeServiceSpec({ task_template: { container_spec } });

test('passwords are hidden wherever people put them', () => {
  const variables = [
    ...['POSTGRES_PASSWORD', 'session_key', 'SECRET_KEY_BASE', 'apiKey', 'DB_PASS', 'SENTRY_DSN'].map(
      (name) => `${name}=s3cr3t`,
    ),
    'URL=postgres://u:s3cr3t@db/x',
    'URL=redis://:a@s3cr3t/#@db',
    'URL=https://x.test/?a=1&token=s3cr3t',
    'DB=Server=db;Password=s3cr3t;',
    'CONFIG={"password": "a s3cr3t"}',
    'URL=smtp://me@x.test:s3cr3t@smtp',
    'DB=root:s3cr3t@tcp(db)/x',
    'REPO=https://s3cr3t@git.test',
    'DBPASS=s3cr3t',
    ...['ENCRYPTIONKEY', 'SIGNINGKEY', 'jwtkey', 'LICENSEKEY', 'N8N_ENCRYPTIONKEYS'].map((name) => `${name}=s3cr3t`),
    'SLACK_URL=https://hooks.slack.com/services/T0/B0/s3cr3t',
    'ALERTS=https://discord.com/api/webhooks/1/s3cr3t',
    'TEAMS=https://x.webhook.office.com/webhookb2/a@b/IncomingWebhook/s3cr3t/c',
    'CHAT=https://chat.example.com/hooks/s3cr3t',
    'NOTIFY=https://api.telegram.org/bot1:s3cr3t/sendMessage',
    'OPTS=-Ddb.password=s3cr3t',
  ];
  const commands = [
    ['redis-server', '--requirepass', 's3cr3t'],
    ['sh', '-c', 'run --token=s3cr3t'],
    ['sh', '-c', `run --password 'a s3cr3t'`],
    ['mysqladmin', 'ping', '-ps3cr3t'],
    ['redis-cli', '-a', 's3cr3t', 'ping'],
    ['curl', '-H', 'Authorization: Bearer s3cr3t'],
    ['curl', '-u', 'a:s3cr3t'],
    ['curl', 'https://hooks.slack.com/services/T0/B0/s3cr3t', '-d', 'up'],
    ['psql', '-c', "ALTER USER shop PASSWORD 's3cr3t'"],
  ];
  const volume_options = { driver_config: { options: { o: 'username=u,password=s3cr3t' } } };
  for (const container of [
    ...variables.map((entry) => ({ env: [entry] })),
    ...commands.flatMap((args) => [{ args }, { healthcheck: { test: ['CMD', ...args] } }]),
    { labels: { 'traefik.http.middlewares.a.basicauth.users': 'u:s3cr3t' } },
    { mounts: [{ type: 'volume', target: '/d', volume_options }] },
  ]) {
    const spec = specOf(container);
    for (const shown of [maskSpec(spec).task_template.container_spec, maskDifferences(diffServiceSpecs(null, spec))])
      assert.doesNotMatch(JSON.stringify(shown), /s3cr3t/);
  }
  assert.equal(maskPasswords('postgres://u:s3cr3t@db/x'), 'postgres://u:(hidden)@db/x');
});

test('other settings stay readable', () => {
  const spec = specOf({
    env: [
      'DB_PASSWORD_FILE=/run/secrets/db',
      'KEYBOARD=de',
      'VALKEY_HOST=cache',
      'HOTKEYS=on',
      'DOCS=https://slack.com/help/webhooks',
      'SLACK_URL=https://hooks.slack.com/${stored:HOOK}',
      'AUTHOR=ana',
      'URL=http://db:80/a',
      'TOKEN=',
      'KEY=${stored:KEY}',
      'DB=x://${stored:U}:${stored:PASSWORD}@db',
    ],
    args: ['serve', '--port', '80', '--token', '$TOKEN'],
    secrets: [{ secret_name: 'db_password', file: { name: 'password' } }],
  });
  assert.deepEqual(maskSpec(spec), spec);
  assert.deepEqual(maskDifferences(diffServiceSpecs(null, spec)), diffServiceSpecs(null, spec));
});
