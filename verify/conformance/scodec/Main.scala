import java.nio.charset.StandardCharsets.UTF_8
import java.nio.file.{Files, Path}
import java.util.UUID
import scodec.Codec
import scodec.bits.{BitVector, ByteVector}

/** Decodes each line of hex digits. Prints the value's leaves, and the bytes that scodec writes for that value. */
@main def transcode(protocol: String, file: String): Unit =
  def answer[Command](codec: Codec[Command], frame: String): String =
    val value = codec.decodeValue(BitVector.fromValidHex(frame)).require
    s"""{"leaves":[${leaves(value).mkString(",")}],"hex":"${codec.encode(value).require.bytes.toHex}"}"""
  Files.readAllLines(Path.of(file)).forEach: frame =>
    println(if protocol == "packed" then answer(Packed.command, frame) else answer(Codec[Derived.Command], frame))

/** The simple values, sizes and names of cases within a value, each as JSON. */
def leaves(value: Any): List[String] = value match
  case None                        => List("null")
  case text: String                => leaves(ByteVector(text.getBytes(UTF_8)))
  case bytes: ByteVector           => List(s"\"${bytes.toHex}\"")
  case _: Long | _: UUID           => leaves(value.toString)
  case number: Float               => leaves(number.toDouble)
  case entries: Map[?, ?]          => entries.toList.flatMap(leaves)
  case items: Seq[?]               => items.size.toString :: items.toList.flatMap(leaves)
  case variant: scala.reflect.Enum => leaves(variant.productPrefix) ++ variant.productIterator.flatMap(leaves)
  case record: Product             => record.productIterator.toList.flatMap(leaves)
  case other                       => List(other.toString)
