import { row } from './row.js';

/** Errors of alert channels. No message contains any part of a channel's URL. */
export const channelErrors = {
  CHANNEL_URL_INVALID: row('invalid URL of an alert channel: {why}', 'INVALID_ARGUMENT'),
  CHANNEL_EXISTS: row('the alert channel {name} already has this URL', 'ALREADY_EXISTS'),
  CHANNEL_NOT_ADDED: row(
    'the test message ({kind}) was not delivered: {why}. No channel was added',
    'FAILED_PRECONDITION',
  ),
  CHANNEL_TEST_FAILED: row('the test message to {name} was not delivered: {why}', 'FAILED_PRECONDITION'),
};
