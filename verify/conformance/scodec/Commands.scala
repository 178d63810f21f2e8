import java.util.UUID
import scala.collection.immutable.ListMap
import scodec.Codec
import scodec.bits.*
import scodec.codecs.*

/** Commands with scodec's default codecs. derived.yaml describes them. */
object Derived:
  case class Item(name: String, isGift: Boolean, note: Option[String]) derives Codec

  enum Payment derives Codec:
    case Cash
    case Card(holder: String, isVerified: Option[Boolean])

  enum Command derives Codec:
    case Put(key: String, value: Option[String], overwrites: Boolean)
    case Order(first: Option[Item], items: List[Item], marks: Vector[Boolean], slots: List[Option[Int]], pay: Payment)
    case Measure(tiny: Byte, small: Short, large: Long, rough: Float, exact: Double, id: UUID, content: ByteVector)

/** Commands with codecs from scodec's combinators. packed.yaml describes them. */
object Packed:
  import Derived.{Item, Payment}

  case class Reading(isValid: Boolean, level: Int, time: Long, rough: Float, exact: Double, id: UUID, data: ByteVector)

  enum Command:
    case Put(key: String, value: Option[String], overwrites: Boolean)
    case Order(first: Option[Item], items: List[Item], marks: Vector[Boolean], slots: List[Option[Int]], pay: Payment)
    case Report(
        parcel: Item,
        isUrgent: Boolean,
        sender: String,
        readings: List[Reading],
        payments: ListMap[String, Payment],
        count: Option[Int]
    )

  private val item: Codec[Item] = (utf8_32 :: bool :: optional(bool, utf8_32)).as[Item]

  private val payment: Codec[Payment] = discriminated[Payment]
    .by(uint8)
    .singleton(1, Payment.Cash)
    .typecase(200, (utf8_32 :: optional(bool, bool)).as[Payment.Card])

  private val reading: Codec[Reading] =
    (bool :: uint(3) :: int64 :: float :: double :: (constant(hex"6f6b") ~> uuid) :: variableSizeBytes(uint16, bytes))
      .as[Reading]

  private val payments: Codec[ListMap[String, Payment]] =
    listOfN(uint16, utf8_32 :: payment).xmap(ListMap.from, _.toList)

  private val order: Codec[Command.Order] =
    (optional(bool, item) :: listOfN(int32, item) :: vectorOfN(uint16, bool) ::
      listOfN(uint8, optional(bool, int32)) :: payment).as[Command.Order]

  private val report: Codec[Command.Report] =
    (variableSizeBytes(int32, byteAligned(item)) :: bool :: utf8_32 :: listOfN(int32, reading) :: payments ::
      optional(bool(8), int32)).as[Command.Report]

  val command: Codec[Command] = discriminated[Command]
    .by(uint8)
    .typecase(0x50, (utf8_32 :: optional(bool, utf8_32) :: bool).as[Command.Put])
    .typecase(0x4f, order)
    .typecase(0x52, report)
