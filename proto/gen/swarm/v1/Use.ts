// Original file: proto/sample.proto


export interface UseInput {
  'cpu'?: (number | string);
  'memory'?: (number | string);
  'received'?: (number | string);
  'sent'?: (number | string);
  'read'?: (number | string);
  'written'?: (number | string);
  '_cpu'?: "cpu";
  '_memory'?: "memory";
  '_received'?: "received";
  '_sent'?: "sent";
  '_read'?: "read";
  '_written'?: "written";
}

export interface Use {
  'cpu'?: (number);
  'memory'?: (number);
  'received'?: (number);
  'sent'?: (number);
  'read'?: (number);
  'written'?: (number);
}
