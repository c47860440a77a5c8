/**
 * Turns changes of incidents (open alerts), silences (muted alerts) and alert channels (where alerts are sent) into
 * entries of the cluster's event history, the timeline. `facts` are an entry's details, and those that are false are
 * left out. Only a channel's name is recorded, since its URL is a secret.
 */
import { isSameMessage } from '../../../../proto/objects.js';
import type { StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

export function deriveIncidentEntries(event: StoreEventOfKind<'incident'>): TimelineEntryDraft[] {
  const { action, object } = event;
  if (event.action === 'update' && event.old.severity === object.severity) return [];
  const { id, rule, severity, title, text, since, until, labels } = object;
  const { stack = '', service = '', node = '' } = labels;
  const type = ({ create: 'incident.opened', update: 'incident.worsened', remove: 'incident.closed' } as const)[action];
  return [
    {
      type,
      subject: { kind: 'incident', id, name: rule },
      stack,
      service,
      node,
      facts: { rule, severity, title, since, text: action !== 'remove' && text, until: action === 'remove' && until },
    },
  ];
}

export function deriveSilenceEntries({ action, object }: StoreEventOfKind<'silence'>): TimelineEntryDraft[] {
  const { id, scope, name, until, comment } = object;
  const common = { subject: { kind: 'silence', id, name }, ...(scope !== 'cluster' && { [scope]: name }) };
  return [
    action === 'remove'
      ? { ...common, type: 'silence.removed' }
      : { ...common, type: 'silence.created', facts: { until, comment } },
  ];
}

export function deriveChannelEntries(event: StoreEventOfKind<'alert_channel'>): TimelineEntryDraft[] {
  const { action, object } = event;
  if (action === 'update' && isSameMessage(event.old.spec, object.spec)) return [];
  return [
    { type: `alert_channel.${action}d`, subject: { kind: 'alert_channel', id: object.id, name: object.spec.name } },
  ];
}
