/** The title, button label and input fields of the dialog for each kind of action. */
import type { ComponentType } from 'preact';
import type { Action, ActionOf } from '../../protocol/actions.js';
import { to } from '../address.js';
import { nodes } from '../link/cluster.js';
import {
  AvailabilityFields,
  ChannelFields,
  ImageFields,
  DestinationFields,
  RestoreFields,
  ScaleFields,
  SilenceFields,
  VariableFields,
  type FieldsProps,
} from './fields.js';

interface Form<Asked> {
  title: (action: Asked) => string;
  /** The label says what will happen, so that it makes sense without the title. */
  button: (action: Asked) => string;
  /** Returns the URL of the view that shows the action's effect. */
  watch: (action: Asked) => string;
  Fields?: ComponentType<FieldsProps<Asked>>;
  /** Returns an error message if the input is not a valid action. */
  refusal?: (action: Asked) => string | undefined;
}

const service = (action: { service: string }): string => to.service(action.service);
const stack = (action: { stack: string }): string => to.stack(action.stack);
const alerts = (): string => '/alerts';
/** Restores link to the backup sets, since a stack has no view of its own until its services are restored. */
const backupSets = (): string => to.backupSets();
/** `ref` is the name or the id of a node. */
const nodeName = (ref: string): string => nodes.get(ref)?.name ?? ref;
const subject = (target: string): string => (target === '' ? 'the whole cluster' : target.replace('/', ' '));
const back = ({ revision }: { revision?: number }): string =>
  revision ? `Roll back to revision ${revision}` : 'Roll back';

const availability = ({ node, availability: wanted }: ActionOf<'set-availability'>): string =>
  `${{ active: 'Activate', pause: 'Pause', drain: 'Drain' }[wanted]} ${nodeName(node)}`;

const FORMS: { [Kind in Action['kind']]: Form<ActionOf<Kind>> } = {
  scale: {
    title: (action) => `Scale ${action.service}`,
    button: ({ replicas }) => (Number.isNaN(replicas) ? 'Scale' : `Scale to ${replicas}`),
    watch: service,
    Fields: ScaleFields,
    refusal: ({ replicas }) =>
      Number.isNaN(replicas) ? 'The number of replicas must be a whole number, 0 or more' : undefined,
  },
  'set-image': {
    title: (action) => `Change the image of ${action.service}`,
    button: () => 'Change the image',
    watch: service,
    Fields: ImageFields,
  },
  restart: {
    title: (action) => `Restart ${action.service}`,
    button: (action) => `Restart ${action.service}`,
    watch: service,
  },
  'roll-back': { title: (action) => `Roll back ${action.service}`, button: back, watch: service },
  'roll-back-stack': { title: (action) => `Roll back stack ${action.stack}`, button: back, watch: stack },
  'set-variable': {
    title: (action) => `Set a variable of stack ${action.stack}`,
    button: () => 'Set the variable',
    watch: stack,
    Fields: VariableFields,
    refusal: ({ name, value, source }) => {
      if (name.trim() === '') return 'The variable needs a name';
      return source === 'sealed' && value === ''
        ? 'The variable needs a value. Only a plain variable can be empty'
        : undefined;
    },
  },
  'remove-variable': {
    title: (action) => `Remove a variable of stack ${action.stack}`,
    button: ({ name }) => `Remove ${name}`,
    watch: stack,
  },
  promote: { title: (action) => `Promote the canaries of ${action.service}`, button: () => 'Promote', watch: service },
  'promote-stack': {
    title: (action) => `Promote the canaries of stack ${action.stack}`,
    button: () => 'Promote',
    watch: stack,
  },
  'set-availability': {
    title: availability,
    button: availability,
    watch: ({ node }) => to.node(node),
    Fields: AvailabilityFields,
  },
  'move-volume': {
    title: ({ volume }) => `Move volume ${volume}`,
    button: ({ node }) => (node === '' ? 'Move the volume' : `Move to ${nodeName(node)}`),
    watch: ({ volume }) => to.volume(volume),
    Fields: DestinationFields,
  },
  'restore-volume': {
    title: ({ volume }) => `Restore volume ${volume}`,
    button: ({ node }) => (node === '' ? 'Restore the backup' : `Restore on ${nodeName(node)}`),
    watch: ({ volume }) => to.volume(volume),
    Fields: DestinationFields,
  },
  'back-up-stack': {
    title: (action) => `Back up stack ${action.stack}`,
    button: ({ accept }) => (accept ? 'Accept and back up' : 'Back up'),
    watch: stack,
  },
  'restore-stack': {
    title: (action) => `Restore stack ${action.stack}`,
    button: ({ mode }) =>
      ({ 'in-place': 'Restore in place', copy: 'Restore the copy', test: 'Test the restore' })[mode],
    watch: backupSets,
    Fields: RestoreFields,
    refusal: ({ mode, copyName }) => (mode === 'copy' && copyName.trim() === '' ? 'The copy needs a name' : undefined),
  },
  'cancel-stack-operation': {
    title: (action) => `Stop the operation on stack ${action.stack}`,
    button: () => 'Stop the operation',
    watch: backupSets,
  },
  silence: {
    title: () => 'Silence alerts',
    button: ({ duration }) => (duration.trim() === '' ? 'Silence' : `Silence for ${duration.trim()}`),
    watch: alerts,
    Fields: SilenceFields,
  },
  'end-silence': {
    title: ({ target }) => `End the silence of ${subject(target)}`,
    button: () => 'End the silence',
    watch: alerts,
  },
  'end-sign-in': { title: () => 'End a sign-in', button: () => 'End it', watch: () => '/access' },
  'add-channel': { title: () => 'Add a channel', button: () => 'Test and add', watch: alerts, Fields: ChannelFields },
  'test-channel': {
    title: ({ channel }) => `Test channel ${channel}`,
    button: () => 'Send a test message',
    watch: alerts,
  },
  'remove-channel': {
    title: ({ channel }) => `Remove channel ${channel}`,
    button: ({ channel }) => `Remove ${channel}`,
    watch: alerts,
  },
};

export const formOf = ({ kind }: Action): Form<Action> => FORMS[kind] as Form<Action>;
