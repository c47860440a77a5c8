import * as fc from 'fast-check';
import { blanks } from '../gen/blanks.js';
import { getMessageFields, findEnumValues, type ProtoField } from '../messages.js';

const text = fc.string({ maxLength: 8 });
const whole = fc.integer({ min: 0, max: 2 ** 40 });

/** Any value that the .proto files allow there. */
function anyValue(message: string, type: string): fc.Arbitrary<unknown> {
  switch (type) {
    case 'string':
      return text;
    case 'bool':
      return fc.boolean();
    case 'double':
      return fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0); // JSON has no -0
    case 'bytes':
      return fc.uint8Array({ maxLength: 8 }).map((bytes) => Buffer.from(bytes));
    case 'uint32':
      return fc.nat();
    case 'uint64':
      return whole;
    case 'int64':
      return fc.oneof(whole, fc.constant(-1));
  }
  const words = findEnumValues(message, type);
  const inner = `${message}.${type}`;
  return words ? fc.constantFrom(...words) : anyMessage(inner in blanks ? inner : type);
}

function anyField(message: string, { type, rule, keyType }: ProtoField): fc.Arbitrary<unknown> {
  const value = anyValue(message, type);
  if (keyType) return fc.dictionary(text, value, { maxKeys: 2, noNullPrototype: true });
  return rule === 'repeated' ? fc.array(value, { maxLength: 2 }) : value;
}

/** Any input that the .proto files allow for a message. */
export function anyMessage(message: string): fc.Arbitrary<object> {
  const fields = Object.entries(getMessageFields(message)).map(
    ([name, field]) => [name, anyField(message, field)] as const,
  );
  return fc.record(Object.fromEntries(fields), { requiredKeys: [], noNullPrototype: true });
}
