/** Renders the text of a log line, with its ANSI colours and with search matches highlighted. */
import type { ComponentChildren } from 'preact';
import { spansOf, visible, type Span } from './ansi.js';
import { summaryOf, type Field } from './fields.js';
import type { Search } from './search.js';

/** A collapsed row shows this many characters of a line. */
export const SHORT_LENGTH = 600;
/** Rendering more elements would be slow. The rest of such a line has no colours or highlights. */
const PIECES_MAX = 400;
const SHORT_FIELDS = 12;
const SHORT_VALUE_LENGTH = 120;

interface TextProps {
  raw: string;
  search: Search | undefined;
  most?: number;
}

export function Text({ raw, search, most = Infinity }: TextProps) {
  const spans = spansOf(raw);
  const whole = spans.reduce((all, { text }) => all + text, '');
  const shown = whole.slice(0, most);
  return (
    <>
      {piecesOf(shown, spans, search)}
      {whole.length > most && '…'}
    </>
  );
}

function piecesOf(text: string, spans: readonly Span[], search: Search | undefined): ComponentChildren[] {
  // The offsets at which highlights alternately begin and end.
  const borders = search?.ranges(text).flat() ?? [];
  const pieces: ComponentChildren[] = [];
  let [at, spanEnd, border] = [0, 0, 0];
  for (const { text: part, style } of spans) {
    spanEnd = Math.min(text.length, spanEnd + part.length);
    while (at < spanEnd && pieces.length < PIECES_MAX) {
      while ((borders[border] ?? Infinity) <= at) border++;
      const piece = text.slice(at, Math.min(spanEnd, borders[border] ?? Infinity));
      pieces.push(border % 2 ? <mark>{piece}</mark> : style ? <span class={style}>{piece}</span> : piece);
      at += piece.length;
    }
  }
  return [...pieces, text.slice(at)];
}

/** The one-line form of a JSON log line: its message, followed by key=value pairs. */
export function Summary(props: { fields: readonly Field[]; hasLevel: boolean; search: Search | undefined }) {
  const { fields, hasLevel, search } = props;
  const { message, others } = summaryOf(fields, hasLevel);
  return (
    <>
      <Text raw={message} search={search} most={SHORT_LENGTH} />
      {others.slice(0, SHORT_FIELDS).map(([key, value], index) => (
        <span key={index} class="logs-field">
          {(message || index > 0) && ' '}
          <span class="soft">
            <Text raw={key} search={search} most={SHORT_VALUE_LENGTH} />=
          </span>
          <Text raw={value} search={search} most={SHORT_VALUE_LENGTH} />
        </span>
      ))}
      {others.length > SHORT_FIELDS && ' …'}
    </>
  );
}

export const Fields = ({ fields, search }: { fields: readonly Field[]; search: Search | undefined }) => (
  <dl class="logs-fields">
    {fields.map(([key, value], index) => (
      <div key={index}>
        <dt>{visible(key)}</dt>
        <dd>
          {value.split(/\r?\n/).map((raw, number) => (
            <div key={number}>
              <Text raw={raw} search={search} />
            </div>
          ))}
        </dd>
      </div>
    ))}
  </dl>
);
