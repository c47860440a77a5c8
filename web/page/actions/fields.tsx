/** The input fields of the action dialogs, for those actions that take input. */
import { Minus, Plus } from 'lucide-preact';
import type { InputHTMLAttributes } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { naturalOrder } from '../../../lib/human.js';
import type { ActionOf } from '../../protocol/actions.js';
import type { ChannelKind } from '../../protocol/alerts.js';
import { RECEIVERS } from '../alerts/receivers.js';
import { nodes, services } from '../link/cluster.js';
import { Button, Choice } from '../ui/button.js';
import { Field } from '../ui/layout.js';
import { standingOfNode } from '../ui/standing.js';

export interface FieldsProps<Asked> {
  action: Asked;
  onChange: (action: Asked) => void;
}

type TextProps = { value: string; onText: (text: string) => void } & Pick<
  InputHTMLAttributes<HTMLInputElement>,
  'id' | 'class' | 'autofocus' | 'placeholder' | 'required' | 'inputMode' | 'onFocus' | 'onKeyDown'
>;

const Text = ({ onText, ...attributes }: TextProps) => (
  <input
    autocomplete="off"
    autocapitalize="off"
    spellcheck={false}
    {...attributes}
    onInput={({ currentTarget }) => onText(currentTarget.value)}
  />
);

interface CheckProps {
  checked: boolean;
  autofocus?: boolean;
  onCheck: (checked: boolean) => void;
  children: string;
}

const Check = ({ onCheck, children, ...attributes }: CheckProps) => (
  <label class="action-check">
    <input type="checkbox" {...attributes} onChange={({ currentTarget }) => onCheck(currentTarget.checked)} />
    {children}
  </label>
);

export function ScaleFields({ action, onChange }: FieldsProps<ActionOf<'scale'>>) {
  const id = useId();
  const [text, setText] = useState(String(action.replicas));
  const type = (next: string): void => {
    setText(next);
    onChange({ ...action, replicas: /^\d{1,9}$/.test(next.trim()) ? Number(next) : NaN });
  };
  const step = (by: number): void => type(String(Math.max(0, (action.replicas || 0) + by)));
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
    event.preventDefault();
    step(event.key === 'ArrowUp' ? 1 : -1);
  };
  return (
    <div class="field">
      <label for={id}>Replicas</label>
      <div class="row">
        <Button icon={Minus} label="One fewer" onClick={() => step(-1)} />
        <Text
          id={id}
          class="action-count"
          inputMode="numeric"
          autofocus
          value={text}
          onText={type}
          onKeyDown={onKeyDown}
          onFocus={({ currentTarget }) => currentTarget.select()}
        />
        <Button icon={Plus} label="One more" onClick={() => step(1)} />
      </div>
    </div>
  );
}

/** Selects the image's tag, so that typing replaces it. Most image changes change only the tag. */
function selectTag(input: HTMLInputElement): void {
  const tag = /:([^:/@]+)(@.*)?$/.exec(input.value);
  input.setSelectionRange(tag ? tag.index + 1 : input.value.length, input.value.length);
}

export const ImageFields = ({ action, onChange }: FieldsProps<ActionOf<'set-image'>>) => (
  <Field label="Image">
    <Text
      class="code"
      autofocus
      placeholder="nginx:1.28"
      value={action.image}
      onText={(image) => onChange({ ...action, image })}
      onFocus={({ currentTarget }) => selectTag(currentTarget)}
    />
  </Field>
);

export const AvailabilityFields = ({ action, onChange }: FieldsProps<ActionOf<'set-availability'>>) =>
  action.availability === 'drain' ? (
    <Check
      autofocus
      checked={action.moveVolumes ?? false}
      onCheck={(moveVolumes) => onChange({ ...action, moveVolumes })}
    >
      Also move the local volumes of its tasks
    </Check>
  ) : null;

export function DestinationFields<A extends ActionOf<'move-volume' | 'restore-volume'>>({
  action,
  onChange,
}: FieldsProps<A>) {
  const all = nodes.all().toSorted((a, b) => naturalOrder(a.name, b.name));
  return (
    <Field label="To node">
      <select
        autofocus
        value={action.node}
        onChange={({ currentTarget }) => onChange({ ...action, node: currentTarget.value })}
      >
        <option value="">The eligible node with the fewest tasks</option>
        {all.map((node) => {
          const { id, name } = node;
          const isOpen = node.isUp && node.availability === 'active';
          const isAlone = all.every((other) => other === node || other.name !== name);
          return (
            <option key={id} value={isAlone && action.node !== id ? name : id}>
              {isOpen ? name : `${name} (${standingOfNode(node).word.toLowerCase()})`}
            </option>
          );
        })}
      </select>
    </Field>
  );
}

const RESTORE_MODES = {
  'in-place': {
    title: 'In place',
    hint: 'A running stack stops only when all data is staged. Its current data is kept.',
  },
  copy: { title: 'As a copy', hint: 'The copy has no routes, published ports, schedules or backups.' },
  test: { title: 'As a test', hint: 'A copy is restored, must become healthy, and is removed again.' },
};

export const RestoreFields = ({ action, onChange }: FieldsProps<ActionOf<'restore-stack'>>) => (
  <>
    <Field label="Restore" hint={RESTORE_MODES[action.mode].hint}>
      <select
        autofocus
        value={action.mode}
        onChange={({ currentTarget }) => onChange({ ...action, mode: currentTarget.value as typeof action.mode })}
      >
        {Object.entries(RESTORE_MODES).map(([mode, { title }]) => (
          <option key={mode} value={mode}>
            {title}
          </option>
        ))}
      </select>
    </Field>
    {action.mode === 'copy' && (
      <Field label="Name of the copy">
        <Text value={action.copyName} onText={(copyName) => onChange({ ...action, copyName })} />
      </Field>
    )}
    {action.mode !== 'in-place' && (
      <Check checked={action.allowEgress} onCheck={(allowEgress) => onChange({ ...action, allowEgress })}>
        Allow egress: the copy may open connections to the outside
      </Check>
    )}
    <Check checked={action.dropConstraints} onCheck={(dropConstraints) => onChange({ ...action, dropConstraints })}>
      Drop the placement constraints that no node meets
    </Check>
  </>
);

const SPANS = ['30m', '2h', '8h', '24h'].map((span) => [span, span] as const);

function targetsNow(): (readonly [label: string, scope: string, names: string[]])[] {
  const sorted = (names: string[]): string[] => [...new Set(names)].filter(Boolean).sort(naturalOrder);
  return [
    ['Stacks', 'stack', sorted(services.all().map(({ stack }) => stack))],
    ['Services', 'service', sorted(services.all().map(({ name }) => name))],
    ['Nodes', 'node', sorted(nodes.all().map(({ name }) => name))],
  ];
}

export function SilenceFields({ action, onChange }: FieldsProps<ActionOf<'silence'>>) {
  const id = useId();
  const groups = useMemo(targetsNow, []).filter(([, , names]) => names.length > 0);
  const { target, duration, comment } = action;
  const isListed =
    target === '' || groups.some(([, scope, names]) => names.some((name) => target === `${scope}/${name}`));
  return (
    <>
      <Field label="About">
        <select value={target} onChange={({ currentTarget }) => onChange({ ...action, target: currentTarget.value })}>
          <option value="">The whole cluster</option>
          {!isListed && <option>{target}</option>}
          {groups.map(([label, scope, names]) => (
            <optgroup key={scope} label={label}>
              {names.map((name) => (
                <option key={name} value={`${scope}/${name}`}>
                  {name}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </Field>
      <div class="field">
        <label for={id}>Duration</label>
        <div class="row">
          <Text
            id={id}
            class="action-span"
            value={duration}
            onText={(text) => onChange({ ...action, duration: text })}
          />
          <Choice
            label="Common durations"
            value={duration.trim()}
            options={SPANS}
            onChange={(span) => onChange({ ...action, duration: span })}
          />
        </div>
      </div>
      <Field label="Comment">
        <Text
          autofocus
          placeholder="Reason, for your team"
          value={comment}
          onText={(text) => onChange({ ...action, comment: text })}
        />
      </Field>
    </>
  );
}

export const ChannelFields = ({ action, onChange }: FieldsProps<ActionOf<'add-channel'>>) => (
  <>
    <Field label="URL">
      <Text
        class="code"
        autofocus
        required
        placeholder={RECEIVERS[action.receiver ?? 'ntfy'].example}
        value={action.url}
        onText={(url) => onChange({ ...action, url })}
      />
    </Field>
    <div class="action-pair">
      <Field label="Kind">
        <select
          value={action.receiver ?? ''}
          onChange={({ currentTarget }) =>
            onChange({ ...action, receiver: (currentTarget.value || undefined) as ChannelKind | undefined })
          }
        >
          <option value="">Detect from the URL</option>
          {Object.entries(RECEIVERS).map(([kind, { title }]) => (
            <option key={kind} value={kind}>
              {title}
            </option>
          ))}
        </select>
      </Field>
      <Field label="Name">
        <Text placeholder="Optional" value={action.name} onText={(name) => onChange({ ...action, name })} />
      </Field>
    </div>
  </>
);

const VALUE_SOURCES = {
  sealed: { title: 'Sealed', hint: 'Only tasks get the value. It is never shown again.' },
  plain: { title: 'Plain', hint: 'For settings such as a domain, which any key of the stack file can use.' },
  generated: { title: 'Generated', hint: 'Generates a sealed password. An existing value is kept.' },
};

export function VariableFields({ action, onChange }: FieldsProps<ActionOf<'set-variable'>>) {
  const [isNew] = useState(action.name === '');
  return (
    <>
      <Field label="Name">
        <Text class="code" autofocus={isNew} value={action.name} onText={(name) => onChange({ ...action, name })} />
      </Field>
      <Field label="Kind" hint={VALUE_SOURCES[action.source].hint}>
        <select
          value={action.source}
          onChange={({ currentTarget }) => onChange({ ...action, source: currentTarget.value as typeof action.source })}
        >
          {Object.entries(VALUE_SOURCES).map(([source, { title }]) => (
            <option key={source} value={source}>
              {title}
            </option>
          ))}
        </select>
      </Field>
      {action.source !== 'generated' && (
        <Field label="Value">
          <textarea
            class="code"
            rows={2}
            autofocus={!isNew}
            autocomplete="off"
            spellcheck={false}
            value={action.value}
            onInput={({ currentTarget }) => onChange({ ...action, value: currentTarget.value })}
          />
        </Field>
      )}
    </>
  );
}
