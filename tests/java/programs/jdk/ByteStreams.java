import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;

public class ByteStreams extends Checks {
    public static void main(String[] args) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeBoolean(true); out.writeByte(-1); out.writeShort(-2); out.writeInt(-3); out.writeLong(-4);
            out.writeFloat(0.5f); out.writeDouble(-0.1); out.writeUTF("a\0é茶🍵"); out.write(new byte[] {7, 8, 9});
        }
        row(bytes.size(), bytes.toByteArray());
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        show(in::readBoolean, in::readByte, in::readShort, in::readInt, in::readLong, in::readFloat, in::readDouble,
            () -> in.readUTF().getBytes(), in::available, () -> in.read(new byte[1]), in::readAllBytes, in::readInt);
        bytes.reset();
        bytes.writeBytes("绿茶".getBytes());
        fails(() -> bytes.write(new byte[2], 1, 2));
        ByteArrayInputStream text = new ByteArrayInputStream(bytes.toByteArray());
        row(bytes, bytes.toString("UTF-8"), text.read(new byte[4]), text.readAllBytes(), text.read(new byte[4]));
        Serde<Long> serde = Serdes.serdeFrom(new LongSerializer(), new LongDeserializer());
        Utils.sleep(1);
        print(org.apache.kafka.common.security.scram.ScramLoginModule.class.getName());
        row(serde.serializer().serialize("t", 1L), Uuid.randomUuid().toString().length(), SecurityProtocol.SSL.name);
        for (String one : List.of("", "tea", "a cup of green tea", "绿茶", "a🍵")) {
            var encoded = StandardCharsets.UTF_8.encode(one);
            row(encoded, encoded.array(), StandardCharsets.US_ASCII.encode(one));
        }
    }
}
