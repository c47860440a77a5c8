import './story.css';
import { Bell, CircleHelp, CircleSmall, Layers, Server } from 'lucide-preact';
import type { Happening } from '../../protocol/timeline.js';
import { ToneIcon } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { dateText, secondText } from './times.js';
import { toneOf } from './tone.js';

const ICONS = { changes: CircleSmall, nodes: Server, tasks: CircleSmall, alerts: Bell, gap: CircleHelp };
const WORDS = { bad: 'Current problem: ', warn: 'Past problem: ', good: '', busy: '', idle: '' };

/** The icon and the text of a timeline event. Render it inside an element of the class `story-line`. */
export function Told({ happening, hasNote }: { happening: Happening; hasNote: boolean }) {
  const { kind, text, note, parts, time, until } = happening;
  const tone = toneOf(happening);
  const Icon = parts.length > 0 ? Layers : ICONS[kind];
  const day = dateText(until) === dateText(time) ? '' : `${dateText(until)}, `;
  const lasting = parts.length === 0 && until - time >= 1_000 && `until ${day}${secondText(until)}`;
  const notes = [lasting, note].filter(Boolean).join(' · ');
  return (
    <>
      {tone === 'idle' ? <Icon class="soft" /> : <ToneIcon tone={tone} />}
      <span class="story-words">
        <span class="story-text">
          <span class="unseen">{WORDS[tone]}</span>
          <Sentence text={text} stop="" />
        </span>
        {hasNote && notes && <span class="story-note clip">{notes}</span>}
      </span>
    </>
  );
}
