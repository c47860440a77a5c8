import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { decodeText, encodeTextLike } from './decode-text.js';

const decoded: [title: string, bytes: Uint8Array, text: string][] = [
  ['UTF-8', Buffer.from('ä: ß\n'), 'ä: ß\n'],
  ['UTF-8 with a mark', Buffer.from('\uFEFFä: ß\n'), 'ä: ß\n'],
  ['UTF-16, little endian', Buffer.from('\uFEFFä: ß\n', 'utf16le'), 'ä: ß\n'],
  ['UTF-16, big endian', Buffer.from('\uFEFFä: ß\n', 'utf16le').swap16(), 'ä: ß\n'],
  ['UTF-16 without a mark', Buffer.from('a: ß\n', 'utf16le'), 'a: ß\n'],
  ['UTF-16 without a mark, big endian', Buffer.from('a: ß\n', 'utf16le').swap16(), 'a: ß\n'],
  ['line ends of Windows', Buffer.from('a\r\n\r\nb'), 'a\n\nb'],
  ['line ends of old Macs', Buffer.from('a\r\rb\r'), 'a\n\nb\n'],
  ['nothing', Buffer.from(''), ''],
];
for (const [title, bytes, text] of decoded) {
  test(`text: reads ${title}`, () => {
    assert.deepEqual(decodeText(bytes), { text });
  });
}

const refused: [title: string, bytes: Uint8Array, error: string][] = [
  [
    'Windows-1252',
    Buffer.from('a: 1\r\nb: 2\rc: stra\xdfe\n', 'latin1'),
    'line 3 is not valid UTF-8: save the file as UTF-8',
  ],
  [
    'Windows-1252 in the last line',
    Buffer.from('a\n\xe4', 'latin1'),
    'line 2 is not valid UTF-8: save the file as UTF-8',
  ],
  ['a picture', Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1'), 'this is not a text file'],
  ['zeros', Buffer.alloc(8), 'this is not a text file'],
  ['half of UTF-16', Buffer.from('fffe6100d8', 'hex'), 'it begins like a file in UTF-16, but is damaged'],
];
for (const [title, bytes, error] of refused) {
  test(`text: refuses ${title}`, () => {
    assert.deepEqual(decodeText(bytes), { error });
  });
}

test('text: property: each encoding gives back the original text', async () => {
  const line = fc.string({ unit: 'grapheme' }).filter((text) => !/[\r\n\0\uFEFF]/.test(text));
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const text = lines.join('\n');
      const wide = Buffer.from(`\uFEFF${text}`, 'utf16le');
      for (const bytes of [Buffer.from(text), wide, Buffer.from(wide).swap16()]) {
        assert.deepEqual(decodeText(bytes), { text });
      }
    }),
  );
});

test('text: an edit keeps the encoding, the mark and the ending of each line', () => {
  const forms = [
    (text: string) => Buffer.from(text),
    (text: string) => Buffer.from(`\uFEFF${text}`),
    (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
    (text: string) => Buffer.from(text, 'utf16le').swap16(),
  ];
  for (const encode of forms)
    for (const raw of ['a=1\nb=😀\n', 'a=1\r\nb=😀', 'a=1\rb\r', 'a=1\r\n\nb\r\n\r\n'])
      assert.deepEqual(
        Buffer.from(encodeTextLike(encode(raw), raw.replace(/\r\n?/g, '\n').replace('1', '2'))),
        encode(raw.replace('1', '2')),
      );
});
