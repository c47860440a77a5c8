/**
 * Builds the stored objects of alerting (alert.proto, channel.proto) from partial input. An incident is one cause of
 * problems, a notice is a message about it that is still to be delivered, a silence suppresses such messages, and a
 * channel receives them. `canonical` fills in the defaults of all missing fields.
 */
import type { IncidentInput } from './gen/swarm/v1/Incident.js';
import type { NoticeInput } from './gen/swarm/v1/Notice.js';
import type { SilenceInput } from './gen/swarm/v1/Silence.js';
import type { AlertChannelInput } from './gen/swarm/v1/AlertChannel.js';
import { getCodec } from './messages.js';
import type { AlertChannel, Incident, Notice, Silence } from './types.js';

export const makeIncident = (input: IncidentInput): Incident =>
  getCodec<IncidentInput, Incident>('Incident').canonical({ ...input, version: input.version ?? {} });
export const makeNotice = (input: NoticeInput): Notice =>
  getCodec<NoticeInput, Notice>('Notice').canonical({ ...input, version: input.version ?? {} });
export const makeSilence = (input: SilenceInput): Silence =>
  getCodec<SilenceInput, Silence>('Silence').canonical({ ...input, version: input.version ?? {} });
export const makeAlertChannel = (input: AlertChannelInput): AlertChannel =>
  getCodec<AlertChannelInput, AlertChannel>('AlertChannel').canonical({
    ...input,
    status: input.status ?? {},
    version: input.version ?? {},
    spec: input.spec ?? {},
  });
