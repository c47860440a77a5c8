import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../lib/assert.js';
import { limits } from '../lib/limits.js';
import { listCapturedValues } from './capture.js';
import { loadStack, type LoadInput } from './load.js';

function capture(text: string, files: Record<string, string>, more: Partial<LoadInput> = {}) {
  const { captureFiles } = loadStack({
    files: [{ name: 'shop/compose.yaml', text }],
    workingDir: '/home/ana/shop',
    env: {},
    readFile: (path) => must(files[path], path),
    fileExists: (path) => path in files,
    name: 'shop',
    toDeploy: true,
    ...more,
  });
  return must(captureFiles(), 'the captured files');
}

test('capture: the values of build arguments are not stored, unless another setting has them', () => {
  const text = 'services: {web: {build: {args: [PASSED, "A=${TOKEN:?}", "B=$SHARED"]}, hostname: $SHARED}}';
  const { variables } = capture(text, {}, { toBuild: true, env: { PASSED: 'a', TOKEN: 'b', SHARED: 'c' } });
  assert.deepEqual([variables['TOKEN'], variables['SHARED']], ['not-stored', 'c']);
  assert.notEqual(variables['PASSED'], 'a');
});

test('capture: a .env that a service reads is stored as a file, and its values not a second time', () => {
  const text = 'services: {web: {image: "web:$TAG", hostname: $HOST, env_file: [.env, /etc/shop.env]}}';
  const texts = { '/home/ana/shop/.env': 'TAG=1', '/etc/shop.env': 'A=1' };
  const { files, variables } = capture(text, texts, { env: { HOST: 'h' } });
  assert.deepEqual(
    files.map(({ path }) => path),
    ['compose.yaml', '.env', '/etc/shop.env'],
  );
  assert.deepEqual(variables, { HOST: 'h' });
});

test('capture: configs that do not fit are omitted like secrets', () => {
  const texts = { '/home/ana/shop/big': 'x'.repeat(limits.stack_files_bytes_max) };
  const { files, omitted_contents } = capture('services: {web: {image: web}}\nconfigs: {big: {file: big}}', texts);
  assert.deepEqual([files.length, omitted_contents], [1, { 'configs.big.file': '/home/ana/shop/big' }]);
});

test('capture: a value that no deployed service has is omitted, unless it decides which files are read', () => {
  const text = `include: ["\${STAGE}.yml"]
x-admin: &admin {profiles: [admin], image: a, environment: {A: $CLOUD_KEY, B: $STAGE, C: $TAG}}
services: {admin: *admin}`;
  const texts = { '/home/ana/shop/prod.yml': 'services: {web: {image: "web:$TAG"}}' };
  const { variables } = capture(text, texts, { env: { CLOUD_KEY: 'k', STAGE: 'prod', TAG: '1' } });
  assert.deepEqual(variables, { CLOUD_KEY: 'not-stored', STAGE: 'prod', TAG: '1' });
});

test('capture: a stored .env in UTF-16 keeps its values', () => {
  const files = [{ path: '.env', data: Buffer.from('\uFEFFTAG=1\r\n', 'utf16le') }];
  const stored = { ...capture('services: {web: {image: web}}', {}), files };
  assert.deepEqual(listCapturedValues(stored), new Map([['TAG', '1']]));
});
