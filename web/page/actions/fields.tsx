/**
 * The input fields of the dialogs in which a user confirms an action, such as scaling a service or restoring a backup.
 */
import { Minus, Plus } from 'lucide-preact';
import type { InputHTMLAttributes } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { compareNaturally } from '../../../lib/human.js';
import type { ActionByKind, WebUiAction } from '../../protocol/actions.js';
import type { AlertReceiverKind } from '../../protocol/alerts.js';
import { RECEIVERS } from '../alerts/receivers.js';
import { nodes, services } from '../link/cluster.js';
import { Button, SegmentedControl } from '../ui/button.js';
import { FormField } from '../ui/layout.js';
import { getNodeStatus } from '../ui/object-status.js';

export interface FieldsProps<TAction> {
  action: TAction;
  onChange: (action: TAction) => void;
}

type TextInputProps = { value: string; onText: (text: string) => void } & Pick<
  InputHTMLAttributes<HTMLInputElement>,
  'id' | 'class' | 'autofocus' | 'placeholder' | 'required' | 'inputMode' | 'onFocus' | 'onKeyDown'
>;

export const TextInput = ({ onText, ...attributes }: TextInputProps) => (
  <input
    autocomplete="off"
    autocapitalize="off"
    spellcheck={false}
    {...attributes}
    onInput={({ currentTarget }) => onText(currentTarget.value)}
  />
);

/** How the checkboxes of an action begin, by the flags that they stand for. */
export const OPTION_LABELS: Partial<Record<WebUiAction['kind'], Record<string, string>>> = {
  'set-image': { '--no-backup': 'No backup' },
  'set-availability': { '--move-volumes': 'Also move the local volumes' },
  'restore-stack': { '--allow-egress': 'Allow egress', '--drop-constraints': 'Drop the placement constraints' },
};

interface CheckboxProps {
  checked: boolean;
  autofocus?: boolean;
  onCheck: (checked: boolean) => void;
  children: string;
}

export const Checkbox = ({ onCheck, children, ...attributes }: CheckboxProps) => (
  <label class="action-check">
    <input type="checkbox" {...attributes} onChange={({ currentTarget }) => onCheck(currentTarget.checked)} />
    {children}
  </label>
);

export function ScaleFields({ action, onChange }: FieldsProps<ActionByKind<'scale'>>) {
  const id = useId();
  const [text, setText] = useState(String(action.replicas));
  const handleText = (next: string): void => {
    setText(next);
    onChange({ ...action, replicas: /^\d{1,9}$/.test(next.trim()) ? Number(next) : NaN });
  };
  const step = (delta: number): void => handleText(String(Math.max(0, (action.replicas || 0) + delta)));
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
        <TextInput
          id={id}
          class="action-count"
          inputMode="numeric"
          autofocus
          value={text}
          onText={handleText}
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

export const ImageFields = ({ action, onChange }: FieldsProps<ActionByKind<'set-image'>>) => (
  <>
    <FormField label="Image">
      <TextInput
        class="code"
        autofocus
        placeholder="nginx:1.28"
        value={action.image}
        onText={(image) => onChange({ ...action, image })}
        onFocus={({ currentTarget }) => selectTag(currentTarget)}
      />
    </FormField>
    <Checkbox checked={action.skipBackup ?? false} onCheck={(skipBackup) => onChange({ ...action, skipBackup })}>
      No backup before an app upgrade
    </Checkbox>
  </>
);

export const AvailabilityFields = ({ action, onChange }: FieldsProps<ActionByKind<'set-availability'>>) =>
  action.availability === 'drain' ? (
    <Checkbox
      autofocus
      checked={action.moveVolumes ?? false}
      onCheck={(moveVolumes) => onChange({ ...action, moveVolumes })}
    >
      Also move the local volumes of its tasks
    </Checkbox>
  ) : null;

/** Selects the node that a volume is moved to or restored on. With "", the managers choose the node. */
export function DestinationFields<A extends ActionByKind<'move-volume' | 'restore-volume'>>({
  action,
  onChange,
}: FieldsProps<A>) {
  const allNodes = nodes.list().toSorted((a, b) => compareNaturally(a.name, b.name));
  return (
    <FormField label="To node">
      <select
        autofocus
        value={action.node}
        onChange={({ currentTarget }) => onChange({ ...action, node: currentTarget.value })}
      >
        <option value="">The eligible node with the fewest tasks</option>
        {allNodes.map((node) => {
          const { id, name } = node;
          const isSchedulable = node.isUp && node.availability === 'active';
          const hasUniqueName = allNodes.every((other) => other === node || other.name !== name);
          return (
            <option key={id} value={hasUniqueName && action.node !== id ? name : id}>
              {isSchedulable ? name : `${name} (${getNodeStatus(node).word.toLowerCase()})`}
            </option>
          );
        })}
      </select>
    </FormField>
  );
}

/** Only an action that has `force` offers it: that for a move under way, which may be waiting for a quorum. */
export const MoveFields = ({ action, onChange }: FieldsProps<ActionByKind<'move-volume'>>) => (
  <>
    <DestinationFields action={action} onChange={onChange} />
    {action.force !== undefined && (
      <Checkbox checked={action.force} onCheck={(force) => onChange({ ...action, force })}>
        Do not wait for the other members of a clustered store
      </Checkbox>
    )}
  </>
);

/**
 * The ways to restore the backup of a stack: over the stack itself, as a second stack (a copy), or as a temporary copy.
 */
const RESTORE_MODES = {
  'in-place': {
    title: 'In place',
    hint: 'The backup replaces the data and the services of the stack.',
  },
  copy: { title: 'As a copy', hint: 'The copy has no routes, published ports, schedules or backups.' },
  test: { title: 'As a test', hint: 'A copy is restored, must become healthy, and is removed again.' },
};

export const RestoreFields = ({ action, onChange }: FieldsProps<ActionByKind<'restore-stack'>>) => (
  <>
    <FormField label="Restore" hint={RESTORE_MODES[action.mode].hint}>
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
    </FormField>
    {action.mode === 'copy' && (
      <FormField label="Name of the copy">
        <TextInput value={action.copyName} onText={(copyName) => onChange({ ...action, copyName })} />
      </FormField>
    )}
    {action.mode !== 'in-place' && (
      <Checkbox checked={action.allowEgress} onCheck={(allowEgress) => onChange({ ...action, allowEgress })}>
        Allow egress: the copy may open connections to the outside
      </Checkbox>
    )}
    <Checkbox checked={action.dropConstraints} onCheck={(dropConstraints) => onChange({ ...action, dropConstraints })}>
      Drop the placement constraints that no node meets
    </Checkbox>
  </>
);

export const MaintenanceFields = ({ action, onChange }: FieldsProps<ActionByKind<'set-maintenance'>>) =>
  action.on ? (
    <FormField label="Message">
      <TextInput
        autofocus
        placeholder="Optional, such as: Back at 14:00"
        value={action.message}
        onText={(message) => onChange({ ...action, message })}
      />
    </FormField>
  ) : null;

const COMMON_DURATIONS = ['30m', '2h', '8h', '24h'].map((preset) => [preset, preset] as const);

function listSilenceTargets(): (readonly [label: string, scope: string, names: string[]])[] {
  const sortUnique = (names: string[]): string[] => [...new Set(names)].filter(Boolean).sort(compareNaturally);
  return [
    ['Stacks', 'stack', sortUnique(services.list().map(({ stack }) => stack))],
    ['Services', 'service', sortUnique(services.list().map(({ name }) => name))],
    ['Nodes', 'node', sortUnique(nodes.list().map(({ name }) => name))],
  ];
}

/** The fields for silencing alerts. `target` is a text such as "service/web", or "" for the whole cluster. */
export function SilenceFields({ action, onChange }: FieldsProps<ActionByKind<'silence'>>) {
  const id = useId();
  const groups = useMemo(listSilenceTargets, []).filter(([, , names]) => names.length > 0);
  const { target, duration, comment } = action;
  const isListed =
    target === '' || groups.some(([, scope, names]) => names.some((name) => target === `${scope}/${name}`));
  return (
    <>
      <FormField label="About">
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
      </FormField>
      <div class="field">
        <label for={id}>Duration</label>
        <div class="row">
          <TextInput
            id={id}
            class="action-span"
            value={duration}
            onText={(text) => onChange({ ...action, duration: text })}
          />
          <SegmentedControl
            label="Common durations"
            value={duration.trim()}
            options={COMMON_DURATIONS}
            onChange={(preset) => onChange({ ...action, duration: preset })}
          />
        </div>
      </div>
      <FormField label="Comment">
        <TextInput
          autofocus
          placeholder="Reason, for your team"
          value={comment}
          onText={(text) => onChange({ ...action, comment: text })}
        />
      </FormField>
    </>
  );
}

/** The fields for adding an alert channel, which is a URL that alerts are sent to. */
export const ChannelFields = ({ action, onChange }: FieldsProps<ActionByKind<'add-channel'>>) => (
  <>
    <FormField label="URL">
      <TextInput
        class="code"
        autofocus
        required
        placeholder={RECEIVERS[action.receiver ?? 'ntfy'].example}
        value={action.url}
        onText={(url) => onChange({ ...action, url })}
      />
    </FormField>
    <div class="action-pair">
      <FormField label="Kind">
        <select
          value={action.receiver ?? ''}
          onChange={({ currentTarget }) =>
            onChange({ ...action, receiver: (currentTarget.value || undefined) as AlertReceiverKind | undefined })
          }
        >
          <option value="">Detect from the URL</option>
          {Object.entries(RECEIVERS).map(([kind, { title }]) => (
            <option key={kind} value={kind}>
              {title}
            </option>
          ))}
        </select>
      </FormField>
      <FormField label="Name">
        <TextInput placeholder="Optional" value={action.name} onText={(name) => onChange({ ...action, name })} />
      </FormField>
    </div>
    <FormField
      label="Deploys of"
      hint="Stacks, with commas between them. The channel gets their deploys in place of alerts."
    >
      <TextInput
        placeholder="Optional"
        value={action.deploys ?? ''}
        onText={(deploys) => onChange({ ...action, deploys })}
      />
    </FormField>
  </>
);

/** The kinds of variable that the cluster can store for a stack. */
const VALUE_SOURCES = {
  sealed: { title: 'Sealed', hint: 'Only tasks get the value. It is never shown again.' },
  plain: { title: 'Plain', hint: 'For settings such as a domain, which any key of the stack file can use.' },
  generated: { title: 'Generated', hint: 'Generates a sealed password. An existing value is kept.' },
};

export function VariableFields({ action, onChange }: FieldsProps<ActionByKind<'set-variable'>>) {
  const [isNew] = useState(action.name === '');
  return (
    <>
      <FormField label="Name">
        <TextInput
          class="code"
          autofocus={isNew}
          value={action.name}
          onText={(name) => onChange({ ...action, name })}
        />
      </FormField>
      <FormField label="Kind" hint={VALUE_SOURCES[action.source].hint}>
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
      </FormField>
      {action.source !== 'generated' && (
        <FormField label="Value">
          <textarea
            class="code"
            rows={2}
            autofocus={!isNew}
            autocomplete="off"
            spellcheck={false}
            value={action.value}
            onInput={({ currentTarget }) => onChange({ ...action, value: currentTarget.value })}
          />
        </FormField>
      )}
    </>
  );
}
