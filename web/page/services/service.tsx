import { View } from '../ui/layout.js';

export const ServiceView = ({ name }: { name: string }) => <View title={name} />;
