/// Recognizes a country by its ISO 3166 code or its English name, and the most common ones in other languages too.
enum CountryNames {
    static func code(_ typed: String) -> String? {
        var words = typed.searchWords.filter { $0 != "and" }.map { $0 == "saint" ? "st" : $0 }
        if words.first == "the" { words.removeFirst() }
        return codes[words.joined()]
    }

    private static let codes: [String: String] = {
        var codes = [String: String]()
        var code = ""
        for word in list.split(whereSeparator: \.isWhitespace) {
            if word.first?.isUppercase == true { code = String(word) }
            codes[word.lowercased()] = code
        }
        return codes
    }()

    /// Each code is followed by its names, without spaces and without "and".
    private static let list = """
        AD andorra AE unitedarabemirates uae AF afghanistan AG antiguabarbuda AI anguilla AL albania AM armenia AO
        angola AR argentina AS americansamoa AT austria osterreich oesterreich autriche AU australia australien
        australie AW aruba AX alandislands AZ azerbaijan BA bosniaherzegovina BB barbados BD bangladesh BE belgium
        belgie belgien belgique belgica BF burkinafaso BG bulgaria BH bahrain BI burundi BJ benin BL stbarthelemy BM
        bermuda BN brunei BO bolivia BQ bonaire BR brazil brasil BS bahamas BT bhutan BW botswana BY belarus BZ belize
        CA canada kanada CC cocosislands CD drcongo democraticrepublicofthecongo CF centralafricanrepublic CG congo CH
        switzerland schweiz suisse suiza svizzera CI cotedivoire ivorycoast CK cookislands CL chile CM cameroon CN china
        CO colombia CR costarica CU cuba CV capeverde CW curacao CX christmasisland CY cyprus CZ czechrepublic czechia
        cesko DE germany deutschland allemagne alemania DJ djibouti DK denmark danmark DM dominica DO dominicanrepublic
        DZ algeria EC ecuador EE estonia EG egypt EH westernsahara ER eritrea ES spain espana espagne spanien ET
        ethiopia FI finland suomi FJ fiji FK falklandislands FM micronesia FO faroeislands FR france frankreich francia
        GA gabon GB britain uk gbr unitedkingdom greatbritain england scotland wales northernireland grossbritannien
        royaumeuni reinounido GD grenada GE georgia GF frenchguiana GG guernsey alderney sark channelislands GH ghana GI
        gibraltar GL greenland GM gambia GN guinea GP guadeloupe GQ equatorialguinea GR greece GT guatemala GU guam GW
        guineabissau GY guyana HK hongkong HN honduras HR croatia HT haiti HU hungary ID indonesia IE ireland eire
        republicofireland irland irlande irlanda IL israel IM isleofman IN india IQ iraq IR iran IS iceland IT italy
        italia italie italien JE jersey JM jamaica JO jordan JP japan KE kenya KG kyrgyzstan KH cambodia KI kiribati KM
        comoros KN stkittsnevis KP northkorea KR korea southkorea KW kuwait KY caymanislands KZ kazakhstan LA laos LB
        lebanon LC stlucia LI liechtenstein LK srilanka LR liberia LS lesotho LT lithuania LU luxembourg luxemburg LV
        latvia LY libya MA morocco MC monaco MD moldova ME montenegro MF stmartin MG madagascar MH marshallislands MK
        northmacedonia ML mali MM myanmar MN mongolia MO macau MP northernmarianaislands MQ martinique MR mauritania MS
        montserrat MT malta MU mauritius MV maldives MW malawi MX mexico MY malaysia MZ mozambique NA namibia NC
        newcaledonia NE niger NF norfolkisland NG nigeria NI nicaragua NL netherlands holland nederland niederlande
        paysbas paisesbajos NO norway norge NP nepal NR nauru NU niue NZ newzealand OM oman PA panama PE peru PF
        frenchpolynesia PG papuanewguinea PH philippines PK pakistan PL poland polska polen PM stpierremiquelon PN
        pitcairn PR puertorico PS palestine PT portugal PW palau PY paraguay QA qatar RE reunion RO romania RS serbia RU
        russia RW rwanda SA saudiarabia SB solomonislands SC seychelles SD sudan SE sweden sverige SG singapore SH
        sthelena SI slovenia SK slovakia SL sierraleone SM sanmarino SN senegal SO somalia SR suriname SS southsudan ST
        saotomeprincipe SV elsalvador SX sintmaarten SY syria SZ eswatini TC turkscaicosis TD chad TG togo TH thailand
        TJ tajikistan TK tokelau TL easttimor TM turkmenistan TN tunisia TO tonga TR turkey turkiye TT trinidadtobago TV
        tuvalu TW taiwan TZ tanzania UA ukraine UG uganda US unitedstates usa america unitedstatesofamerica etatsunis
        estadosunidos UY uruguay UZ uzbekistan VA vaticancity VC stvincent VE venezuela VG britishvirginislands VI
        usvirginislands VN vietnam VU vanuatu WF wallisfutuna WS samoa XK kosovo YE yemen YT mayotte ZA southafrica ZM
        zambia ZW zimbabwe
        """
}
