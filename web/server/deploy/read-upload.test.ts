import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { convertProject } from '../../../stackfiles/convert/convert.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import { uploadOf } from '../testing/uploads.js';
import { fromProjectMessage } from './project-transfer.js';
import { readUpload, type UploadReadResult } from './read-upload.js';

const web = (more = ''): string => `services:\n  web:\n    image: app:1\n${more}`;
const specsOf = ({ ready }: UploadReadResult) =>
  ready && convertProject(fromProjectMessage(ready.project, NO_VARIABLES), 'shop');
const containerOf = (reading: UploadReadResult) => specsOf(reading)?.services[0]?.task_template?.container_spec;
const remarksOf = ({ checked }: UploadReadResult): string[] =>
  checked.remarks.map(({ severity, place: at, text }) => `${severity} ${at?.path}:${at?.line}:${at?.column} ${text}`);

/** Each way in which a stack names a file, with a content that is right for it. */
const NAMINGS: [file: (path: string) => string, content: string][] = [
  [(path) => `include: ["${path}"]`, web()],
  [(path) => `include: [{path: other.yml, env_file: "${path}"}]`, 'A=1'],
  [(path) => web(`    extends: {file: "${path}", service: web}`), web()],
  [(path) => web(`    env_file: "${path}"`), 'A=1'],
  [(path) => web(`    security_opt: ["seccomp=${path}"]`), '{}'],
  [(path) => web(`secrets: {key: {file: "${path}"}}`), 'key'],
  [(path) => web(`configs: {key: {file: "${path}"}}`), 'key'],
];

test('upload: no path reaches the disk, and each can be given by the name that is asked for', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'upload-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const onDisk = join(folder, 'file');
  for (const path of [onDisk, '../'.repeat(40) + onDisk, '../file', '~/file', 'sub/../file', 'package.json']) {
    for (const [naming, content] of NAMINGS) {
      writeFileSync(onDisk, content);
      const files = { 'compose.yml': naming(path), 'other.yml': web() };
      const more = { variables: `HOME=${folder}` };
      const without = readUpload(uploadOf(files, more));
      const [missing, ...others] = without.checked.wanted.filter(({ isRequired }) => isRequired);
      assert.ok(missing && others.length === 0 && !without.ready, naming(path));
      assert.ok(
        remarksOf(without)[0]?.includes(`cannot read ${missing.path}: it is not among the files`),
        naming(path),
      );
      assert.ok(readUpload(uploadOf({ ...files, [missing.path]: content }, more)).ready, naming(path));
    }
  }
});

test('upload: variables come from the field and from .env, and never from the process', () => {
  assert.ok(process.env['PATH']);
  const file = web('    environment: ["A=$A", "B=$B", "C=$PATH", PATH]\n');
  const reading = readUpload(
    uploadOf({ 'compose.yml': file, '.env': 'A=file\nB=file' }, { variables: 'A=field\nPATH' }),
  );
  assert.deepEqual(containerOf(reading)?.env, ['A=field', 'B=file', 'C=', 'PATH']);
  assert.deepEqual(remarksOf(reading), [
    'warning compose.yml:4:35 The "PATH" variable is not set. Defaulting to a blank string.',
  ]);
  const ofSecret = readUpload(uploadOf({ 'compose.yml': web('secrets: {key: {environment: PATH}}') }));
  assert.match(remarksOf(ofSecret).join(), /^error .*the variable PATH is not set/);
});

test('upload: a relative mount must be in the folder, and a device needs an absolute path', () => {
  const mounting = (source: string, variables = '') =>
    readUpload(uploadOf({ 'compose.yml': web(`    volumes: ["${source}:/x"]`) }, { variables }));
  for (const [source, path] of [
    ['.', '.'],
    ['./a/../html/', 'html'],
  ] as const)
    assert.deepEqual(mounting(source).checked.mounts, [{ path, isWritable: true }]);
  for (const source of ['../html', '../'.repeat(40) + 'etc'])
    assert.match(remarksOf(mounting(source)).join(), /^error .* is outside the folder of the Compose file/);
  assert.match(remarksOf(mounting('~/x')).join(), /HOME is not set/);
  assert.equal(containerOf(mounting('~/x', 'HOME=/home/ana'))?.mounts?.[0]?.source, '/home/ana/x');
  assert.equal(containerOf(mounting('/srv'))?.mounts?.[0]?.source, '/srv');
  const device = web('volumes: {data: {driver_opts: {o: bind, type: none, device: ./data}}}');
  assert.match(remarksOf(readUpload(uploadOf({ 'compose.yml': device }))).join(), /"\.\/data" is relative/);
});

test('upload: texts are decoded as by the command, and a secret keeps its bytes', () => {
  const key = Buffer.from([0xff, 0xfe, 0, 13, 10, 0x80]);
  const text = web('    env_file: a.env\nsecrets: {key: {file: key}}').replaceAll('\n', '\r\n');
  const files = { 'compose.yml': `\uFEFF${text}`, 'a.env': '\uFEFFA=ä\r\n', key };
  const reading = readUpload(uploadOf(files));
  assert.deepEqual([containerOf(reading)?.env, specsOf(reading)?.secrets[0]?.data], [['A=ä'], key]);
  const latin = readUpload(uploadOf({ 'compose.yml': Buffer.from(web('# ä'), 'latin1') }));
  assert.match(remarksOf(latin).join(), /cannot read compose.yml: line 4 is not valid UTF-8/);
  const wide = readUpload(uploadOf({ 'compose.yml': Buffer.from(`\uFEFF${web()}`, 'utf16le') }));
  assert.match(remarksOf(wide).join(), /cannot read compose.yml: .*UTF-16.*save the file as UTF-8/);
});

test('upload: later files override, and a remark has the path that its file has in the upload', () => {
  const files = { 'a.yml': `name: mine\n${web()}`, 'b.yml': 'services: {web: {image: "app:2"}}', unused: '' };
  const merged = readUpload(uploadOf(files, { compose: ['a.yml', 'b.yml'], name: '' }));
  assert.deepEqual([merged.checked.name, containerOf(merged)?.image], ['mine', 'app:2']);
  assert.deepEqual(merged.checked.used, ['a.yml', 'b.yml']);
  const inner = web(
    '    imag: x\n    env_file: a.env\n    secrets: [{source: s, mode: 400}]\nsecrets: {s: {external: true}}',
  );
  const broken = readUpload(
    uploadOf({ 'compose.yml': 'include: [sub/in.yml]', 'sub/in.yml': inner, 'sub/a.env': 'A=1\n=2' }),
  );
  assert.deepEqual(
    remarksOf(broken).map((remark) => remark.split(' ', 2).join(' ')),
    ['error sub/a.env:2:1', 'error sub/in.yml:4:5', 'warning sub/in.yml:6:33'],
  );
  const circle = readUpload(uploadOf({ 'compose.yml': 'include: [../a.yml]', '../a.yml': 'include: [a.yml]' }));
  assert.match(remarksOf(circle).join(), /: \.\.\/a\.yml includes itself: \.\.\/a\.yml > \.\.\/a\.yml$/);
});

test('upload: a stack without a valid name is checked, but not ready', () => {
  for (const [name, problem] of [
    ['', /has no name/],
    ['my shop', /letters, digits/],
  ] as const) {
    const { checked, ready } = readUpload(uploadOf({ 'compose.yml': web() }, { name }));
    assert.deepEqual([checked.name, checked.services, checked.remarks, ready], ['', 1, [], undefined]);
    assert.match(checked.nameProblem, problem);
  }
});

test('upload: small files that stand for a huge stack are refused', () => {
  const many = (count: number, value: string): string =>
    Array.from({ length: count }, (_, index) => `  x${index}: ${value}\n`).join('');
  for (const [file, why] of [
    [`services:\n${many(limits.page_stack_objects_max + 1, '{image: a}')}`, /more than \d+ services/],
    [`x-a: &a {image: a, command: [${'x'.repeat(60_000)}]}\nservices:\n${many(20, '*a')}`, /its settings have more/],
    [web(`    deploy: {replicas: ${limits.page_stack_replicas_max + 1}}`), /more than \d+ replicas/],
    [web(`configs:\n${many(10, '{file: big}')}`), /its secrets and configs have more/],
  ] as const) {
    const reading = readUpload(uploadOf({ 'compose.yml': file, big: 'x'.repeat(500_000) }));
    assert.equal(reading.ready, undefined);
    assert.match(remarksOf(reading).join(), why);
  }
});

test('upload: the most services that the manual allows fit, also with a long env file', () => {
  const lines = (count: number, line: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => line(index)).join('\n');
  const files = (count: number, more: string) => ({
    'compose.yml': `services:\n${lines(count, (index) => `  s${index}: {image: a${more}}`)}`,
    'a.env': lines(200, (index) => `A_SETTING_OF_THE_APP_${index}=a-value-of-the-usual-length`),
  });
  assert.ok(readUpload(uploadOf(files(limits.page_stack_objects_max - 1, ''))).ready);
  assert.ok(readUpload(uploadOf(files(30, ', env_file: a.env'))).ready);
});
