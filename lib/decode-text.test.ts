import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { decodeText, encodeTextLike } from './decode-text.js';

const decoded: [title: string, bytes: Uint8Array, text: string][] = [
  ['UTF-8', Buffer.from('ä: ß\n'), 'ä: ß\n'],
  ['UTF-8 with a mark', Buffer.from('\uFEFFä: ß\n'), 'ä: ß\n'],
  ['line ends of Windows', Buffer.from('a\r\n\r\nb'), 'a\n\nb'],
  ['line ends of old Macs', Buffer.from('a\r\rb\r'), 'a\n\nb\n'],
  ['nothing', Buffer.from(''), ''],
];
for (const [title, bytes, text] of decoded) {
  test(`text: reads ${title}`, () => {
    assert.deepEqual(decodeText(bytes), { text });
  });
}

const UTF_16 = /^it is binary, or UTF-16 as PowerShell.*: save the file as UTF-8$/;
const refused: [title: string, bytes: Uint8Array, error: RegExp][] = [
  ['Latin-1', Buffer.from('a: 1\r\nb: 2\rc: stra\xdfe\n', 'latin1'), /^line 3 .*Latin-1.*: save the file as UTF-8$/],
  ['Latin-1 in the last line', Buffer.from('a\n\xe4', 'latin1'), /^line 2 is not valid UTF-8/],
  ['UTF-16', Buffer.from('\uFEFFä: ß\n', 'utf16le'), UTF_16],
  ['UTF-16 without a mark, which is valid UTF-8', Buffer.from('a: 1\n', 'utf16le'), UTF_16],
  ['a picture', Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1'), UTF_16],
];
for (const [title, bytes, error] of refused) {
  test(`text: refuses ${title}`, () => {
    const result = decodeText(bytes);
    assert.match('error' in result ? result.error : '', error);
  });
}

test('text: property: a mark and the line endings change nothing', async () => {
  const line = fc.string({ unit: 'grapheme' }).filter((text) => !/[\r\n\0\uFEFF]/.test(text));
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const text = lines.join('\n');
      for (const saved of [text, `\uFEFF${lines.join('\r\n')}`]) {
        assert.deepEqual(decodeText(Buffer.from(saved)), { text });
      }
    }),
  );
});

test('text: an edit keeps the mark and the ending of each line', () => {
  const forms = [(text: string) => Buffer.from(text), (text: string) => Buffer.from(`\uFEFF${text}`)];
  for (const encode of forms)
    for (const raw of ['a=1\nb=😀\n', 'a=1\r\nb=😀', 'a=1\rb\r', 'a=1\r\n\nb\r\n\r\n'])
      assert.deepEqual(
        Buffer.from(encodeTextLike(encode(raw), raw.replace(/\r\n?/g, '\n').replace('1', '2'))),
        encode(raw.replace('1', '2')),
      );
});
