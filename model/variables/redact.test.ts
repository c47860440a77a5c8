import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { createLogRedactor, redactValues } from './redact.js';

const redact = (text: string, values: Record<string, string>, ...templates: string[]): string =>
  redactValues(text, { values: new Map(Object.entries(values)), plainNames: new Set(['PLAIN']), templates });

const PW = '${stored:PW}';

test('redaction: finds a value in the quotes of Go, JSON, Python, shells and URLs, also nested', () => {
  const value = `a"b\\n'ä\t<😀%41\x1b\nz`;
  const asGo = String.raw`"a\"b\\n'ä\t<\U0001f600%41\x1b\nz"`;
  const asJson = String.raw`"a\"b\\n'\u00e4\t\u003c\ud83d\ude00%41\u001b\nz"`;
  const asPython = String.raw`'a"b\\n\'\xc3\xa4\t<\xf0\x9f\x98\x80%41\x1b\nz'`;
  const asShell = `'${value.replace("'", String.raw`'\''`)}'`;
  for (const quoted of [`"${value}"`, asGo, asJson, asPython, asShell, `"${encodeURIComponent(value)}"`]) {
    let [text, shown] = [`exec: ${quoted}: no`, `exec: ${quoted[0]}${PW}${quoted[0]}: no`];
    for (let depth = 0; depth < 3; depth++) {
      assert.equal(redact(text, { PW: value }), shown);
      [text, shown] = [JSON.stringify(text), JSON.stringify(shown)];
    }
  }
});

test('redaction: finds a value of several lines with other line ends, and each of its lines', () => {
  const values = { PW: 'first line\nk3y-k3y\nend\n' };
  for (const text of ['first line\r\nk3y-k3y\r\nend', 'first line k3y-k3y end', 'k3y-k3y'])
    assert.equal(redact(`<${text}>`, values), `<${PW}>`);
});

test('redaction: at most three characters of a value stay beside a cut', () => {
  const value = 'Zq8-vT2+mK9/xW4=hB7_';
  for (let length = 4; length < value.length; length++) {
    assert.equal(redact(`got ${value.slice(0, length)}...`, { PW: value }), `got ${PW}...`);
    assert.equal(redact(`…${value.slice(-length)} is wrong`, { PW: value }), `…${PW} is wrong`);
  }
  assert.equal(redact(`<${value.slice(3, 15)}>`, { PW: value }), `<${PW}>`);
});

test('redaction: values that overlap or contain each other leave nothing', () => {
  assert.equal(redact('<abcdefghij>', { A: 'abcdefg', B: 'efghij' }), '<${stored:A}${stored:B}>');
  const values = { URL: 'postgres://shop:hunter22@db/shop', PW: 'hunter22', OTHER: 'stored' };
  assert.equal(redact(`${values.URL}, hunter22`, values), `\${stored:URL}, ${PW}`);
});

test("redaction: a URL's password is found alone, and its common words are not", () => {
  const text = 'postgres in /run/postgresql refuses ';
  assert.equal(redact(`${text}hunter22`, { PW: 'postgres://shop:hunter22@db/shop' }), text + PW);
});

test('redaction: a short value is replaced only where its command or variable is quoted', () => {
  const values = { PW: '1', DEBUG: 'true', EMPTY: '', PLAIN: 'shop.example.com' };
  const templates = ['cli -h ${stored:PLAIN} -a ${stored:PW} ping${stored:EMPTY}', 'DEBUG=${stored:DEBUG}'];
  assert.equal(
    redact('exit 1, true: "cli -h shop.example.com -a 1 ping" with DEBUG=true', values, ...templates),
    `exit 1, true: "cli -h shop.example.com -a ${PW} ping" with DEBUG=\${stored:DEBUG}`,
  );
  assert.equal(redact('"1 --serve": 1', values, '${stored:PW} --serve'), `"${PW} --serve": 1`);
});

test('redaction: a log has whole values replaced, and confirms no guess of a part', () => {
  const values = new Map(Object.entries({ PW: 'sk_live_Zq8-vT2+mK9/xW4', PIN: '1', PLAIN: 'example.com' }));
  const sealed = { values, plainNames: new Set(['PLAIN']), templates: ['LOGIN_PIN=${stored:PIN}'] };
  const redactLine = must(createLogRedactor(sealed), 'a redactor');
  assert.equal(redactLine('GET  /?k=sk_live_Zq8-vT2%2BmK9%2FxW4\t1'), `GET  /?k=${PW}\t1`);
  assert.equal(redactLine('LOGIN_PIN=1 at example.com'), 'LOGIN_PIN=${stored:PIN} at example.com');
  for (const guess of ['GET /sk_live_Z...', 'GET /sk_live_Zq8-v']) assert.equal(redactLine(guess), guess);
  assert.equal(createLogRedactor({ ...sealed, plainNames: new Set(values.keys()) }), undefined);
});
