/** Renders the text of a log line, with its ANSI colours and with search matches highlighted. */
import type { ComponentChildren } from 'preact';
import { parseAnsiSpans, escapeControls, type StyledSpan } from './ansi.js';
import { summarizeFields, type JsonLogField } from './fields.js';
import type { Highlighter } from './highlighter.js';

/** A collapsed row shows this many characters of a line. */
export const COLLAPSED_LENGTH = 600;
/** Rendering more elements would be slow. The rest of such a line has no colours or highlights. */
const PIECES_MAX = 400;
const SUMMARY_FIELDS_MAX = 12;
const SUMMARY_VALUE_LENGTH = 120;

interface LogTextProps {
  raw: string;
  search: Highlighter | undefined;
  maxLength?: number;
}

export function LogText({ raw, search, maxLength = Infinity }: LogTextProps) {
  const spans = parseAnsiSpans(raw);
  const fullText = spans.reduce((all, { text }) => all + text, '');
  const shown = fullText.slice(0, maxLength);
  return (
    <>
      {renderPieces(shown, spans, search)}
      {fullText.length > maxLength && '…'}
    </>
  );
}

function renderPieces(
  text: string,
  spans: readonly StyledSpan[],
  search: Highlighter | undefined,
): ComponentChildren[] {
  // The offsets at which highlights alternately begin and end.
  const boundaries = search?.findRanges(text).flat() ?? [];
  const pieces: ComponentChildren[] = [];
  let [offset, spanEnd, boundaryIndex] = [0, 0, 0];
  for (const { text: part, style } of spans) {
    spanEnd = Math.min(text.length, spanEnd + part.length);
    while (offset < spanEnd && pieces.length < PIECES_MAX) {
      while ((boundaries[boundaryIndex] ?? Infinity) <= offset) boundaryIndex++;
      const piece = text.slice(offset, Math.min(spanEnd, boundaries[boundaryIndex] ?? Infinity));
      pieces.push(boundaryIndex % 2 ? <mark>{piece}</mark> : style ? <span class={style}>{piece}</span> : piece);
      offset += piece.length;
    }
  }
  return [...pieces, text.slice(offset)];
}

/** The one-line form of a JSON log line: its message, followed by key=value pairs. */
export function JsonSummary(props: {
  fields: readonly JsonLogField[];
  hasLevel: boolean;
  search: Highlighter | undefined;
}) {
  const { fields, hasLevel, search } = props;
  const { message, others } = summarizeFields(fields, hasLevel);
  return (
    <>
      <LogText raw={message} search={search} maxLength={COLLAPSED_LENGTH} />
      {others.slice(0, SUMMARY_FIELDS_MAX).map(([key, value], index) => (
        <span key={index} class="logs-field">
          {(message || index > 0) && ' '}
          <span class="soft">
            <LogText raw={key} search={search} maxLength={SUMMARY_VALUE_LENGTH} />=
          </span>
          <LogText raw={value} search={search} maxLength={SUMMARY_VALUE_LENGTH} />
        </span>
      ))}
      {others.length > SUMMARY_FIELDS_MAX && ' …'}
    </>
  );
}

export const JsonFields = ({
  fields,
  search,
}: {
  fields: readonly JsonLogField[];
  search: Highlighter | undefined;
}) => (
  <dl class="logs-fields">
    {fields.map(([key, value], index) => (
      <div key={index}>
        <dt>{escapeControls(key)}</dt>
        <dd>
          {value.split(/\r?\n/).map((raw, number) => (
            <div key={number}>
              <LogText raw={raw} search={search} />
            </div>
          ))}
        </dd>
      </div>
    ))}
  </dl>
);
